package ledger

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// RawExtents returns, in no order, a range of each stream that contains all that raw
// holds or has pruned. Together with [State.Lacked] it serves an sdk.StreamLister.
func (s *State) RawExtents() []sdk.Window {
	out := make([]sdk.Window, 0, len(s.accounts))
	for _, a := range s.accounts {
		if i := a.onceHeld(); a.Lane == sdk.LaneRaw && !i.Empty() {
			out = append(out, sdk.Window{Stream: a.Stream, From: i.From, Next: i.Next})
		}
	}
	return out
}

// onceHeld is the smallest range that contains all that is held or was pruned.
func (a *Account) onceHeld() coverage.Interval {
	hull := coverage.Interval{From: sdk.MaxPosition}
	if held := a.Set.Held(); len(held) > 0 {
		hull = coverage.Interval{From: held[0].From, Next: held[len(held)-1].Next}
	}
	for _, v := range a.Set.Voids() {
		if v.Reason == coverage.Pruned {
			hull = coverage.Interval{From: min(hull.From, v.From), Next: max(hull.Next, v.Next)}
		}
	}
	return hull
}

// Lacked returns, sorted, the streams of the ranges that a lane does not hold whole.
func (s *State) Lacked(lane string, ranges []sdk.Window) (out []sdk.Stream) {
	for _, w := range ranges {
		if len(s.Account(Key{lane, w.Stream}).Set.Missing(extent(w))) > 0 {
			out = append(out, w.Stream)
		}
	}
	slices.SortFunc(out, compareStreams)
	return out
}
