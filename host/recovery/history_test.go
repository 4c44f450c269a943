package recovery

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// counting notes the most streams whose coverage was read in one call.
type counting struct {
	*table
	most int
}

func (c *counting) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	c.most = max(c.most, len(streams))
	return c.table.Coverage(ctx, lane, streams)
}

func TestCompleteStreamsAreNeitherReadNorRemembered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &counting{table: newTable(50, 10)}
		w, sink := newWorker(t, store.table, durable)
		w.cfg.Store = store
		rebuildAll(t, w)
		store.most = 0
		store.hold(sdk.LaneRaw, store.streams[7], coverage.Interval{Next: 12})
		rebuildAll(t, w)
		if store.most != 1 || len(w.spread)+len(w.lost) != 0 || w.Backlog().Live != 2 {
			t.Errorf("%d streams read, %d spreads and %d losses kept, backlog %+v", store.most, len(w.spread), len(w.lost), w.Backlog())
		}
		wantOnce(t, store.table, 500, sink)
	})
}

func TestWindowsOfACompleteStreamStillCount(t *testing.T) {
	store := newTable(1, 10)
	if _, err := store.PlanWindows(t.Context(), copyLane, []sdk.RecoveryWindow{{Window: sdk.Window{Stream: store.streams[0], Next: 10}, State: sdk.WindowOpen}}); err != nil {
		t.Fatal(err)
	}
	store.hold(copyLane, store.streams[0], coverage.Interval{Next: 10})
	if known, err := Read(t.Context(), store, copyLane, nil); err != nil || Add(known).Windows != 1 {
		t.Errorf("backlog %+v, %v; want the window", Add(known), err)
	}
}

func TestLossesAreFoundPageByPage(t *testing.T) {
	const streams = 2*pageStreams + 1
	store := &counting{table: newTable(streams, 10)}
	for _, s := range store.streams {
		store.hold(copyLane, s, coverage.Interval{Next: 10})
	}
	lost, n, err := comparison{store: store, lane: copyLane, sink: &believer{}}.correct(t.Context())
	if err != nil || lost != 10*streams || n != streams || store.most != pageStreams {
		t.Errorf("%d positions of %d streams, read %d at a time: %v", lost, n, store.most, err)
	}
}
