package source

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

var anotherFirstRecord = past{history{{0, 0}}, landmarks{{0, 7}}}

func TestTheLeaderConfirmsAFollowersFork(t *testing.T) {
	t.Parallel()
	b := filled(t, kfake.NumBrokers(2))
	follower := 1 - b.LeaderFor("t", 0)
	b.SetFollowers("t", 0, []int32{follower})
	var looks [2]atomic.Int32
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.FetchRequest)
		if req.Topics[0].Partitions[0].FetchOffset == 0 {
			looks[b.CurrentNode()].Add(1)
		}
		resp, answered := redirect(b, req, follower)
		return resp, nil, answered
	})
	set := b.settings("g", "t")
	set.Rack, set.MetadataMaxAge = "near", time.Minute
	h, s := manual(t, b, set)
	if err := h.startAs(sdk.Start{Stream: s, Run: newRun(), Position: 5, Cursor: anotherFirstRecord.token()}); err != nil {
		t.Fatal(err)
	}
	h.until("a gap", func() bool { return len(h.gaps) == 1 })
	if near, far := looks[follower].Load(), looks[1-follower].Load(); near == 0 || far == 0 || h.count() > 0 {
		t.Errorf("%d looks at the follower, %d at the leader, %d rows", near, far, h.count())
	}
}

func TestOneUnansweredLookDefersTheOthers(t *testing.T) {
	t.Parallel()
	b := filled(t)
	h, s := manual(t, b, b.settings("g", "t"))
	looks := answerFetches(b, 0, -1, hangUp)
	r := h.reader.(*reader)
	x := &run{stream: s, topicID: r.cluster.current()["t"].id, next: 5}
	x.beginWith(anotherFirstRecord)
	in := &inspection{reader: r, over: link{serial: 1}, runs: []*run{x}}
	for range 2 {
		if _, objects := in.objects(t.Context(), x, 0); !objects || looks.Load() != 1 {
			t.Fatalf("answer dropped: %t, after %d looks; want it after one", objects, looks.Load())
		}
	}
}
