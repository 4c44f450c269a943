package recovery

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

func TestRecordsLeftBehindByAResetAreWarnedOfOnce(t *testing.T) {
	old, next := sdk.Stream{Topic: "orders", Incarnation: "i"}, sdk.Stream{Topic: "orders", Incarnation: "i~1"}
	begins := coverage.Void{Interval: coverage.Interval{Next: 10}, Reason: coverage.BeforeStart}
	predecessors := func(s sdk.Stream) []sdk.Stream { return map[sdk.Stream][]sdk.Stream{next: {old}}[s] }
	for name, c := range map[string]struct {
		floor, sent    int64 // of the 10 records of old
		reset, appends bool
		newer          int64 // the successor's records
		want           int
	}{
		"added after a reset":            {reset: true, newer: 5, want: 1},
		"added before any newer record":  {reset: true, want: 1},
		"the tail of a killed host":      {floor: 4, sent: 4, reset: true, newer: 5, want: 1},
		"a cut, with the floor to come":  {floor: 4, sent: 4, reset: true},
		"there at the reset, or adopted": {floor: 10, reset: true, newer: 5},
		"sent above the floor":           {floor: 4, sent: 10, reset: true, newer: 5},
		"a new stream":                   {},
		"a live tail":                    {floor: 4, sent: 4},
		"a sink that takes any order":    {reset: true, newer: 5, appends: true},
	} {
		store, log := newTable(0, 0), &strings.Builder{}
		store.hold(sdk.LaneRaw, old, coverage.Interval{Next: 10})
		store.book(copyLane, old, ledger.Delta{Floor: c.floor, Held: []coverage.Interval{{Next: c.sent}}})
		if c.reset {
			store.book(sdk.LaneRaw, next, ledger.Delta{Void: []coverage.Void{begins}, Held: []coverage.Interval{{From: 10, Next: 10 + c.newer}}})
			store.book(copyLane, next, ledger.Delta{Floor: 10 + c.newer})
		}
		w, _ := newWorker(t, store, durable)
		w.log, w.cfg.Predecessors = slog.New(slog.NewTextHandler(log, nil)), predecessors
		if !c.appends {
			w.cfg.InOrder = struct{ sdk.Inventory }{}
		}
		for range 3 {
			if err := w.plan(t.Context(), nil, Options{WindowRows: 100}); err != nil {
				t.Fatal(err)
			}
		}
		if said := log.String(); strings.Count(said, "twg recover --sink "+copyLane+" --orphans") != c.want || strings.Count(said, old.String()) != c.want {
			t.Errorf("%s: want %d warnings, got %q", name, c.want, said)
		}
	}
}
