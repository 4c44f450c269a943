package ledger

import (
	"cmp"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// PlanWindows inserts the windows that overlap no other of their lane and
// stream. It also leaves out those that would be withdrawn at once.
func (tx *Tx) PlanWindows(lane string, windows []sdk.RecoveryWindow) (out []sdk.RecoveryWindow, _ error) {
	if err := CheckPlan(lane, windows); err != nil {
		return nil, err
	}
	taken := map[Key]*coverage.Set{}
	for _, w := range windows {
		k, i := Key{lane, w.Stream}, extent(w.Window)
		if taken[k] == nil {
			taken[k] = tx.taken(k)
		}
		if len(taken[k].HeldWithin(i)) == 0 && !tx.Account(k).Withdraws(w) {
			taken[k].AddHeld(i)
			out = append(out, tx.addWindow(sdk.RecoveryWindow{Lane: lane, Window: w.Window, State: w.State, RetrySetAside: w.RetrySetAside}))
		}
	}
	return out, nil
}

// taken returns the positions that an account's windows occupy.
func (tx *Tx) taken(k Key) *coverage.Set {
	set := &coverage.Set{}
	for _, w := range tx.windowsOf(k) {
		set.AddHeld(extent(w.Window))
	}
	return set
}

// Windows returns a lane's windows by stream and position.
func (tx *Tx) Windows(lane string) (out []sdk.RecoveryWindow) {
	tx.eachWindow(lane, func(w Window) { out = append(out, tx.withLease(w)) })
	slices.SortFunc(out, func(a, b sdk.RecoveryWindow) int {
		return cmp.Or(compareStreams(a.Stream, b.Stream), cmp.Compare(a.From, b.From))
	})
	return out
}

func (tx *Tx) withdraw(k Key) {
	for _, w := range tx.windowsOf(k) {
		if tx.Account(k).Withdraws(w.RecoveryWindow) {
			tx.dropWindow(w)
		}
	}
}
