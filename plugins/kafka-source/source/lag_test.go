package source

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// Only a fetch shows whether a log of ten records still continues what was read.
func TestNoRunIsCaughtUpBeforeAFetch(t *testing.T) {
	for name, c := range map[string]struct {
		position      int64
		cursor        []byte
		before, after int // lags
	}{
		"a backlog":           {position: 5, before: 1, after: 1},
		"the end":             {position: 10, after: 1},
		"the end, by epochs":  {position: 10, cursor: history{{0, 0}}.token(), after: 1},
		"a log that is short": {position: 15},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := filled(t)
			fault := b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.NotLeaderForPartition, Count: -1})
			h, s := manual(t, b, b.settings("g", "t"))
			if err := h.startAs(sdk.Start{Stream: s, Run: newRun(), Position: c.position, Cursor: c.cursor}); err != nil {
				t.Fatal(err)
			}
			h.wantLags(c.before)
			fault.Remove()
			h.until("lag or gap", func() bool { return len(h.ends)+len(h.gaps) > 0 })
			h.wantLags(c.after)
		})
	}
}

func (h *host) wantLags(n int) {
	h.t.Helper()
	if lags := h.reader.(*reader).measureLag(h.t.Context()); len(lags) != n {
		h.t.Errorf("lags %v, want %d", lags, n)
	}
}

func TestNoLagWaitsForACursorThatIsDropped(t *testing.T) {
	t.Parallel()
	b := filled(t)
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		resp := r.ResponseKind().(*kmsg.FetchResponse)
		resp.ThrottleMillis = 3_600_000
		return resp, nil, r.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset < 10
	})
	h := newHost(t)
	h.limits.DropsCursors = true
	h.open(fromLatest(b)).until("lag", func() bool { return len(h.ends) == 1 })
}

func TestNoLagWaitsForAFollower(t *testing.T) {
	t.Parallel()
	b := filled(t, kfake.NumBrokers(2))
	follower := 1 - b.LeaderFor("t", 0)
	var followed atomic.Bool
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.FetchRequest)
		if b.CurrentNode() == follower {
			followed.Store(true)
			return emptyFetch(req, 5), nil, true // it is behind
		}
		resp := emptyFetch(req, 10).(*kmsg.FetchResponse)
		resp.Topics[0].Partitions[0].PreferredReadReplica = follower
		return resp, nil, req.Rack != ""
	})
	set := fromLatest(b)
	set.Rack, set.MetadataMaxAge, set.FetchMaxWait = "near", time.Hour, time.Hour
	h := newHost(t).open(set)
	h.until("lag and cursor", func() bool { return len(h.ends) == 1 && len(h.cursors) == 1 })
	b.poll("fetch from the follower", followed.Load)
}
