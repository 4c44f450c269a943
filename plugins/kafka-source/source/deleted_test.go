package source

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

func TestWhenANamedTopicIsGone(t *testing.T) {
	const fetched = 9
	unknown, denied := kerr.UnknownTopicOrPartition, kerr.TopicAuthorizationFailed
	for name, c := range map[string]struct {
		answers []error // half of deletedAfter apart
		durable int64
		want    bool
	}{
		"deleted":             {[]error{unknown, unknown, unknown}, fetched, true},
		"only just unknown":   {[]error{unknown, unknown}, fetched, false},
		"known in between":    {[]error{unknown, nil, unknown}, fetched, false},
		"forbidden":           {[]error{denied, denied, denied}, fetched, false},
		"long forbidden":      {[]error{denied, denied, denied, denied, denied}, fetched, true},
		"not yet in the sink": {[]error{unknown, unknown, unknown}, fetched - 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &reader{set: &Settings{}, cluster: &cluster{denialPatience: 2 * deletedAfter}, table: tableAt(t, fetched, c.durable)}
			var gone bool
			for _, err := range c.answers {
				<-time.After(deletedAfter / 2)
				missing := map[string]error{"t": err}
				r.noteUnknown(missing)
				r.cluster.deniedSince = missingSince(r.cluster.deniedSince, missing, denied)
				gone = r.isGone("t", err)
			}
			if gone != c.want {
				t.Errorf("%s: gone is %t", name, gone)
			}
		})
	}
}

func tableAt(t *testing.T, fetched, durable int64) *table {
	tab, s := newTable(), modelStream(0, 1)
	tab.assign(only(0))
	tab.announce(partition{"t", 0}, 1, s, [16]byte{1}, 1)
	if err := tab.start([]sdk.Start{{Stream: s, Run: 1}}, make([]past, 1)); err != nil {
		t.Fatal(err)
	}
	tab.progress(tab.runs[1], fetched, nil)
	tab.admit([]sdk.Mark{{Stream: s, Run: 1, Next: durable}}, []int{0}, make([]error, 1), func() {})
	return tab
}

func TestTopicThatComesBackAsItself(t *testing.T) {
	t.Parallel()
	b, h := filled(t), newHost(t)
	set := b.settings("g", "t")
	set.Start, h.start = "latest", false
	h.open(set).until("a stream", func() bool { return len(h.assigned) == 1 })
	hidden := b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Metadata}, Topic: "t", Err: kerr.UnknownTopicOrPartition, Count: -1})
	b.poll("its end", func() bool { return len(h.reader.(*reader).table.topicIDs()) == 0 })

	loading := b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetFetch}, TopLevel: true, Err: kerr.CoordinatorLoadInProgress, Count: -1})
	hidden.Remove()
	h.untilPending(true)
	loading.Remove()
	h.until("the stream again, at its latest", func() bool { return len(h.assigned) > 1 && h.assigned[1].Initial == sdk.StartLatest })
	h.toldLast(there("t"))
}

func TestPartitionsOfADeletedTopicDoNotCount(t *testing.T) {
	for exists, lacks := range map[string]bool{"t": false, "other": true} {
		r := &reader{table: tableAt(t, 0, 0), cluster: &cluster{topics: map[string]topicInfo{exists: {leaders: map[int32]leader{0: {}}}}}}
		if r.lacksPartitions() != lacks {
			t.Errorf("with topic %s, lacksPartitions is not %t", exists, lacks)
		}
	}
}
