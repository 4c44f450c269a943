package ledger

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Account is what the ledger knows of one stream in one lane. An account that a
// State or a Tx hands out is read-only, and valid until their next change.
type Account struct {
	Key
	Set coverage.Set
	// Floor is the raw floor in lane raw, and the live floor in any other.
	Floor int64
	Epoch sdk.Epoch
	Owner string

	aside   coverage.Set // never overlaps what Set holds
	cursors []sdk.Cursor // ascending
	windows []uint64
}

// Apply adds a delta without checking it.
func (a *Account) Apply(d Delta) {
	a.Set = without(a.Set, d.Lost)
	for _, i := range d.Held {
		a.Set.AddHeld(i)
	}
	a.addVoids(d.Void)
	a.aside = without(a.aside, d.Held)
	for _, i := range across(d.SetAside, a.Set.Missing) {
		a.aside.AddHeld(i)
	}
	a.Floor = max(a.Floor, d.Floor)
	if !d.Epoch.IsZero() {
		a.Epoch, a.Owner = d.Epoch, d.Owner
	}
	if len(d.Cursors) > 0 {
		a.cursors = UsefulCursors(append(a.cursors, d.Cursors...), &a.Set)
	}
}

// addVoids lets Pruned replace any other reason: it is the only sign that raw
// once had rows there, which a secondary may lack.
func (a *Account) addVoids(voids []coverage.Void) {
	var pruned coverage.Set
	for _, v := range voids {
		if v.Reason == coverage.Pruned {
			pruned.AddVoid(v)
		} else {
			a.Set.AddVoid(v)
		}
	}
	if pruned.End() > 0 {
		pruned.Merge(&a.Set)
		a.Set = pruned
	}
}

// SetAside returns the positions that the lane's sink refused and does not hold.
func (a *Account) SetAside() []coverage.Interval { return slices.Clone(a.aside.Held()) }

// Missing returns the parts of i that are still to be written: those that are
// not held and, in raw, do not lie below the floor.
func (a *Account) Missing(i coverage.Interval) []coverage.Interval {
	if a.Lane == sdk.LaneRaw {
		i.From = max(i.From, a.Floor)
	}
	return a.Set.Missing(i)
}

// unsettled returns the parts of i that are neither held, void nor set aside.
func (a *Account) unsettled(i coverage.Interval) []coverage.Interval {
	return across(a.Set.Holes(i), a.aside.Missing)
}

// Withdraws reports whether w is an unrecoverable window with nothing left to
// warn of, because all its positions are held, void or set aside.
func (a *Account) Withdraws(w sdk.RecoveryWindow) bool {
	return w.State == sdk.WindowUnrecoverable && len(a.unsettled(extent(w.Window))) == 0
}

// snapshot is the delta that turns an empty account into a, but for its windows.
func (a *Account) snapshot() Delta {
	return Delta{Key: a.Key, Held: slices.Clone(a.Set.Held()), SetAside: a.SetAside(), Void: slices.Clone(a.Set.Voids()),
		Floor: a.Floor, Epoch: a.Epoch, Owner: a.Owner, Cursors: UsefulCursors(slices.Clone(a.cursors), &a.Set)}
}

func (a *Account) clone() *Account {
	c := *a
	c.Set, c.aside = *a.Set.Clone(), *a.aside.Clone()
	c.cursors, c.windows = slices.Clone(a.cursors), slices.Clone(a.windows)
	return &c
}
