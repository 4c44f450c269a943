package ledger

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// RawExtents returns, in no order, the ranges that raw holds or has pruned. Together
// with [State.Lacked] it serves an sdk.StreamLister.
func (s *State) RawExtents() []sdk.Window {
	out := make([]sdk.Window, 0, len(s.accounts))
	for _, a := range s.accounts {
		if a.Lane == sdk.LaneRaw {
			out = a.appendOnceHeld(out)
		}
	}
	return out
}

func (a *Account) appendOnceHeld(out []sdk.Window) []sdk.Window {
	for _, i := range a.Set.Held() {
		out = append(out, sdk.Window{Stream: a.Stream, From: i.From, Next: i.Next})
	}
	for _, v := range a.Set.Voids() {
		if v.Reason == coverage.Pruned {
			out = append(out, sdk.Window{Stream: a.Stream, From: v.From, Next: v.Next})
		}
	}
	return out
}

// Lacked returns, sorted, the streams of the ranges that a lane does not hold whole.
func (s *State) Lacked(lane string, ranges []sdk.Window) (out []sdk.Stream) {
	for _, w := range ranges {
		if len(s.Account(Key{lane, w.Stream}).Set.Missing(extent(w))) > 0 {
			out = append(out, w.Stream)
		}
	}
	slices.SortFunc(out, compareStreams)
	return slices.Compact(out)
}
