//go:build services

package source

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// A run that began during a revoke would end without the host being told.
func TestRealStartDuringRevoke(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"classic", "consumer", "range"} {
		t.Run(protocol, func(t *testing.T) {
			t.Parallel()
			b, topic, one := realBroker(t), name(t), newHost(t)
			b.create(2, topic, nil)
			b.fill(topic, 0, 0, 1)
			b.fill(topic, 1, 0, 1)
			answers := make(chan error, 10)
			one.onRevoking = func(runs []uint64) {
				rows := one.got()
				if i := slices.IndexFunc(rows, func(r row) bool { return r.run == runs[0] }); i >= 0 {
					answers <- one.startAt(rows[i].stream, newRun(), 1)
				}
			}
			one.open(b.member(protocol, topic)).untilRows(2)
			two := newHost(t).open(b.member(protocol, topic))
			two.until("a stream", func() bool { return len(two.assigned) > 0 })
			if err := <-answers; sdk.KindOf(err) != sdk.KindFenced {
				t.Errorf("start during the revoke: %v, want it fenced", err)
			}
			two.close()
			b.fill(topic, 0, 1, 1)
			b.fill(topic, 1, 1, 1)
			one.untilAt(topic, 0, 2)
			one.untilAt(topic, 1, 2)
		})
	}
}

// A member that learns of its eviction while it joins keeps its partitions, and they
// are not announced again. A host that was told "fenced" would never start them.
func TestRealEvictedMemberKeepsItsStream(t *testing.T) {
	t.Parallel()
	b, topic, h := realBroker(t), name(t), newHost(t)
	b.create(1, topic, nil)
	set := b.member("classic", topic)
	set.SessionTimeout, set.Heartbeat, h.start = 5*time.Minute, time.Minute, false
	h.open(set).until("a stream", func() bool { return len(h.assigned) == 1 })
	r, proof := h.reader.(*reader), []sdk.Mark{{Stream: h.assigned[0].Stream, Run: newRun()}}

	evict(t, r)
	if errs := r.Commit(t.Context(), proof); errs == nil || sdk.KindOf(errs[0]) != sdk.KindRetryable {
		t.Fatalf("the commit of an evicted member: %v, want it retryable", errs)
	}
	r.client.ForceRebalance()
	b.poll("a commit", func() bool { return r.Commit(t.Context(), proof) == nil })
}

func evict(t *testing.T, r *reader) {
	t.Helper()
	member, _ := r.client.GroupMetadata()
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.Members = r.set.Group, []kmsg.LeaveGroupRequestMember{{MemberID: member}}
	if _, err := req.RequestWith(t.Context(), r.client); err != nil {
		t.Fatal(err)
	}
}
