package source

import (
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestStandbyWaitsForTheOwnersCommit(t *testing.T) {
	t.Parallel()
	b, owner := filled(t), newHost(t)
	owner.commit = false
	owner.open(b.settings("g", "t")).untilRows(10)
	spare := newHost(t).open(b.settings("g", "t"))
	spare.untilPending(true)
	spare.mu.Lock()
	if slices.ContainsFunc(slices.Concat(spare.topics...), func(x sdk.Topic) bool { return x.ReadElsewhere }) {
		t.Errorf("before any commit the host was told %+v", spare.topics)
	}
	spare.mu.Unlock()

	if errs := owner.commitAll(owner.live()); errs != nil {
		t.Fatal(errs)
	}
	spare.toldLast(sdk.Topic{Name: "t", Presence: sdk.TopicThere, ReadElsewhere: true})
	owner.close()
	spare.toldLast(there("t"))
}
