// Package reset begins streams anew.
//
// Coverage only grows, so nothing is taken back: the stream goes on under its
// next incarnation, as it does after its log was cut. One Record makes the new
// incarnations known, so a kill leaves all streams reset or none.
package reset

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Step is the reset of one stream.
type Step struct {
	Old, New sdk.Stream
	// From is where New begins.
	From int64
	// Repeated counts the positions that the sink holds and will get again,
	// PassedOver those that the source has and Old lacks. What its predecessors hold there may be other records.
	Repeated, PassedOver int64

	continues bool
}

// Plan says what a reset would do. start picks each stream's new beginning.
func Plan(ctx context.Context, store sdk.OffsetStore, offers []Offer, start func(Offer) int64) ([]Step, error) {
	old, err := storeNames(ctx, store, offers)
	if err != nil {
		return nil, err
	}
	sets, err := lookUp(ctx, store, withPredecessors(old...))
	if err != nil {
		return nil, err
	}
	steps := make([]Step, len(offers))
	for i, o := range offers {
		from, set := start(o), sets[old[i]]
		steps[i] = Step{Old: old[i], New: offsetstore.Successor(old[i]), From: from, continues: continues(o, from, set),
			Repeated:   count(everHeld(sets, old[i]).HeldWithin(coverage.Interval{From: from, Next: o.Latest})),
			PassedOver: count(set.Holes(coverage.Interval{From: o.Earliest, Next: from}))}
	}
	return steps, nil
}

// Apply fences whoever writes the streams and begins their next incarnations.
// lanes names the secondaries.
func Apply(ctx context.Context, store sdk.OffsetStore, owner string, lanes []string, steps []Step) error {
	var streams []sdk.Stream
	for _, s := range steps {
		streams = append(streams, s.Old, s.New)
	}
	epochs, err := acquire(ctx, store, owner, streams)
	if err != nil {
		return err
	}
	sets, err := lookUp(ctx, store, streams)
	if err != nil {
		return err
	}
	var floors, beginnings []sdk.CoverageRecord
	for _, s := range steps {
		if sets[s.New].End() > 0 {
			return fmt.Errorf("somebody else has begun %s in the meantime", s.New)
		}
		// No host delivers the old stream live any more: all of it is recovery's.
		floors = append(floors, sdk.CoverageRecord{Stream: s.Old, Epoch: epochs[s.Old], LiveFloor: max(heldEnd(sets[s.Old]), sets[s.Old].FirstHole())})
		beginnings = append(beginnings, sdk.CoverageRecord{Stream: s.New, Epoch: epochs[s.New], Void: []coverage.Void{s.beginning()}})
	}
	for _, lane := range lanes {
		if err := store.Record(ctx, lane, floors); err != nil {
			return err
		}
	}
	return store.Record(ctx, sdk.LaneRaw, beginnings)
}

// continues reports whether the old stream's cursor describes what the source has below from.
func continues(o Offer, from int64, old *coverage.Set) bool {
	return o.Earliest < from && from <= heldEnd(old)
}

func (s Step) beginning() coverage.Void {
	if s.continues {
		return offsetstore.Begins(s.From)
	}
	return offsetstore.BeginsAnew(s.From)
}

// Earlier lists all incarnations that the steps leave behind.
func Earlier(steps []Step) (streams []sdk.Stream) {
	for _, s := range steps {
		streams = append(streams, offsetstore.Predecessors(s.New)...)
	}
	return streams
}

func withPredecessors(streams ...sdk.Stream) (all []sdk.Stream) {
	for _, s := range streams {
		all = append(append(all, s), offsetstore.Predecessors(s)...)
	}
	return all
}

func everHeld(sets map[sdk.Stream]*coverage.Set, s sdk.Stream) *coverage.Set {
	ever := &coverage.Set{}
	for _, name := range withPredecessors(s) {
		for _, i := range sets[name].Held() {
			ever.AddHeld(i)
		}
	}
	return ever
}

func heldEnd(set *coverage.Set) int64 {
	if held := set.Held(); len(held) > 0 {
		return held[len(held)-1].Next
	}
	return 0
}

func count(intervals []coverage.Interval) (n int64) {
	for _, i := range intervals {
		n += i.Next - i.From
	}
	return n
}
