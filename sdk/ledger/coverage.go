package ledger

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Coverage returns what a lane has of each stream. sdk.LaneOwn reads as raw:
// Write notes rows in one account, with an epoch or without.
func (tx *Tx) Coverage(lane string, streams []sdk.Stream) (out []sdk.StreamCoverage) {
	if lane == sdk.LaneOwn {
		lane = sdk.LaneRaw
	}
	for _, s := range streams {
		a := tx.Account(Key{lane, s})
		out = append(out, sdk.StreamCoverage{Stream: s, Set: a.Set.Clone(), SetAside: a.SetAside()})
	}
	return out
}

// Floors returns the floors of streams in a lane.
func (tx *Tx) Floors(lane string, streams []sdk.Stream) (out []sdk.Floors) {
	for _, s := range streams {
		f := sdk.Floors{Stream: s, Raw: tx.Raw(s).Floor}
		if lane != sdk.LaneRaw {
			f.Live = tx.Account(Key{lane, s}).Floor
		}
		out = append(out, f)
	}
	return out
}

// Streams returns, sorted, the streams with an epoch or with coverage in any lane.
func (tx *Tx) Streams() (out []sdk.Stream) {
	for _, a := range slices.AppendSeq(slices.Collect(tx.base.allAccounts()), maps.Values(tx.accounts)) {
		a = cmp.Or(tx.accounts[a.Key], a)
		if !a.Epoch.IsZero() || a.Set.End() > 0 || a.aside.End() > 0 {
			out = append(out, a.Stream)
		}
	}
	slices.SortFunc(out, compareStreams)
	return slices.Compact(out)
}

// Record adds to a lane's coverage, and withdraws the unrecoverable windows that
// this settles.
func (tx *Tx) Record(lane string, records []sdk.CoverageRecord) error {
	if err := CheckRecords(lane, records); err != nil {
		return err
	}
	for _, r := range records {
		if lane == sdk.LaneRaw || !r.Epoch.IsZero() {
			if err := tx.Raw(r.Stream).Fence(r.Epoch); err != nil {
				return err
			}
		}
		tx.add(tx.Account(Key{lane, r.Stream}).news(r))
	}
	for _, r := range records {
		tx.withdraw(Key{lane, r.Stream})
	}
	return nil
}

// news returns the part of r that changes the account.
func (a *Account) news(r sdk.CoverageRecord) Delta {
	a = a.clone()
	d := Delta{Key: a.Key, Lost: across(merged(r.Lost), a.Set.HeldWithin)}
	a.Apply(d)
	d.Held = across(merged(r.Held), a.Missing)
	a.Apply(Delta{Held: d.Held})
	d.SetAside = across(across(merged(r.SetAside), a.Set.Missing), a.aside.Missing)
	for _, v := range r.Void {
		for _, hole := range a.Set.Holes(v.Interval) {
			d.Void = append(d.Void, coverage.Void{Interval: hole, Reason: v.Reason})
		}
		a.Set.AddVoid(v)
	}
	if r.LiveFloor > a.Floor {
		d.Floor = r.LiveFloor
	}
	return d
}
