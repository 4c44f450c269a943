package main

import (
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func TestPruneStopsAtTheFirstRowThatIsNotOld(t *testing.T) {
	s := opened(t)
	got, err := s.Acquire(t.Context(), "test", streams)
	must(t, err)
	must(t, s.Record(t.Context(), sdk.LaneRaw, []sdk.CoverageRecord{{Stream: streams[0], Epoch: got[0].Epoch, Held: []coverage.Interval{{Next: 5}}}}))
	for position, ms := range []int{10, 30, 10, -1, 10} {
		_, err := s.db.pool.Exec(`insert into records values (?, ?, ?, ?, ?, '', ?, 0, null, null, '[]')`, streamAnd(streams[0], position, ms)...)
		must(t, err)
	}
	for _, c := range []struct{ below, ms, want int64 }{{5, 10, 0}, {5, 30, 1}, {2, 99, 2}, {5, 99, 3}} {
		pruned, err := s.Prune(t.Context(), []sdk.Prune{{Stream: streams[0], Below: c.below, OlderThan: time.UnixMilli(c.ms)}}, true)
		if err != nil || pruned[0].RawFloor != c.want || pruned[0].Rows != c.want {
			t.Errorf("%+v: %+v, %v", c, pruned, err)
		}
	}
}
