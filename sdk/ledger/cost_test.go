package ledger_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// fill gives each of n streams coverage in two lanes and a window.
func fill(tx *ledger.Tx, n int32) (err error) {
	for i := range n {
		w := window(6, 10)
		w.Stream.Partition = i
		err = errors.Join(err, commit(tx, w.Stream), errOf(tx.PlanWindows(lane, []sdk.RecoveryWindow{w})))
	}
	return err
}

func TestACommitCostsTheSameWithTenStreamsAndTenThousand(t *testing.T) {
	cost := func(streams int32) string {
		table, state := newTable(), &ledger.State{}
		must(t, ledger.Run(table, env, func(tx *ledger.Tx) error {
			defer func() { state.Apply(tx.Change()) }()
			return fill(tx, streams)
		}))
		table.calls, table.bytes = 0, 0
		must(t, ledger.Run(table, env, func(tx *ledger.Tx) error { return commit(tx, streamA) }))
		var change ledger.Change
		allocations := testing.AllocsPerRun(100, func() {
			tx := state.Begin(env)
			must(t, commit(tx, streamA))
			change = tx.Change()
		})
		return fmt.Sprintf("%d entries of %d bytes read and written; %v allocations for %v", table.calls, table.bytes, allocations, change)
	}
	if few, many := cost(10), cost(10_000); few != many || !strings.HasPrefix(few, "5 entries") {
		t.Errorf("with 10 streams: %s\nwith 10,000: %.1000s", few, many)
	}
}

func TestWhatIsKnownAlreadyChangesNothing(t *testing.T) {
	var state ledger.State
	r := sdk.CoverageRecord{Stream: streamA, Lost: []coverage.Interval{within(20, 30)}, Held: []coverage.Interval{within(0, 5)},
		SetAside: []coverage.Interval{within(3, 7)}, Void: []coverage.Void{{Interval: within(4, 9), Reason: coverage.Seek}}, LiveFloor: 9}
	for _, again := range []bool{false, true} {
		tx := state.Begin(env)
		must(t, tx.Record(lane, []sdk.CoverageRecord{r}))
		if state.Apply(tx.Change()); tx.Change().Empty() != again {
			t.Errorf("again: %v, change %+v", again, tx.Change())
		}
	}
}
