package recovery

import (
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func TestWhatALaterIncarnationWaitsFor(t *testing.T) {
	raw := heldSet([]coverage.Interval{{Next: 10}, {From: 20, Next: 30}})
	for name, c := range map[string]struct {
		sent, floor int64
		waits       bool
	}{
		"a backlog":                {sent: 5, floor: 30, waits: true},
		"rows behind a hole":       {sent: 10, floor: 30},
		"a tail that nobody sends": {sent: 5, floor: 5},
	} {
		old := Known{Raw: raw, Lane: heldSet([]coverage.Interval{{Next: c.sent}}), Floors: sdk.Floors{Live: c.floor}}
		if hasUnsent(old) != c.waits {
			t.Errorf("%s: want %t", name, c.waits)
		}
	}
}

func TestALaterIncarnationGetsNoWindowBeforeItsTurn(t *testing.T) {
	store := newTable(2, 10)
	earlier, later := store.streams[0], store.streams[1]
	w, _ := newWorker(t, store, durable)
	w.cfg.InOrder = struct{ sdk.Inventory }{}
	w.cfg.Predecessors = func(s sdk.Stream) []sdk.Stream { return map[sdk.Stream][]sdk.Stream{later: {earlier}}[s] }
	planned := func() []sdk.RecoveryWindow {
		if err := w.plan(t.Context(), nil, Options{WindowRows: 100}); err != nil {
			t.Fatal(err)
		}
		return store.windows()
	}
	if got := planned(); len(got) != 1 || got[0].Stream != earlier {
		t.Fatalf("with a backlog: %v", got)
	}
	store.hold(copyLane, earlier, coverage.Interval{Next: 10})
	if got := planned(); len(got) != 2 {
		t.Errorf("without one: %v", got)
	}
}
