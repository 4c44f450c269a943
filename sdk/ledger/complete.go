package ledger

import (
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// CompleteWindow ends a lease: what is done leaves the window, what raw has lost
// becomes unrecoverable windows, and the rest is open again.
func (tx *Tx) CompleteWindow(c sdk.WindowCompletion) error {
	w, _ := tx.window(c.ID)
	return tx.CompleteAgainst(c, &tx.Raw(w.Stream).Set)
}

// CompleteAgainst is CompleteWindow for a sink that keeps lane raw in a ledger
// of its own. raw is the coverage of the window's stream there.
func (tx *Tx) CompleteAgainst(c sdk.WindowCompletion, raw *coverage.Set) error {
	w, err := tx.leased(c.ID, c.Fence)
	if err != nil {
		return err
	}
	open, lost, err := tx.Account(w.key()).Remains(w.Window, c, raw)
	if err != nil {
		return err
	}
	tx.reopen(w, open)
	tx.splitOff(w, lost, sdk.WindowUnrecoverable)
	return nil
}

// Remains returns what a completion leaves of a window of this account: what is
// lost, and between those parts the hulls of what is still to do. It rejects a
// completion that calls done what raw holds and the lane lacks.
func (a *Account) Remains(w sdk.Window, c sdk.WindowCompletion, raw *coverage.Set) (open, lost []coverage.Interval, _ error) {
	whole, done := extent(w), setOf(c.Done...)
	if lacks := across(across(done.HeldWithin(whole), raw.HeldWithin), a.unsettled); len(lacks) > 0 {
		return nil, nil, rejected("[%d,%d) of %s is said to be done, and lane %s does not have it: record its coverage first", lacks[0].From, lacks[0].Next, w.Stream, a.Lane)
	}
	gone := setOf(c.Unrecoverable...)
	lost = across(across(gone.HeldWithin(whole), done.Missing), a.unsettled)
	done.Merge(gone)
	for _, between := range setOf(lost...).Missing(whole) {
		if left := done.Missing(between); len(left) > 0 {
			open = append(open, coverage.Interval{From: left[0].From, Next: left[len(left)-1].Next})
		}
	}
	return open, lost, nil
}

// reopen lets the first part keep the window's id and its count of claims.
func (tx *Tx) reopen(w Window, parts []coverage.Interval) {
	if len(parts) == 0 {
		tx.dropWindow(w)
		return
	}
	w.From, w.Next = parts[0].From, parts[0].Next
	w.State, w.Holder, w.Expires = sdk.WindowOpen, "", time.Time{}
	w.LeaseVersion++
	tx.putWindow(w)
	tx.splitOff(w, parts[1:], sdk.WindowOpen)
}

func (tx *Tx) splitOff(w Window, parts []coverage.Interval, state sdk.WindowState) {
	for _, i := range parts {
		part := sdk.Window{Stream: w.Stream, From: i.From, Next: i.Next}
		tx.addWindow(sdk.RecoveryWindow{Lane: w.Lane, Window: part, State: state, RetrySetAside: w.RetrySetAside})
	}
}
