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
		asked       coverage.Interval
		waits       bool
	}{
		"a backlog":                {sent: 5, floor: 30, waits: true},
		"rows behind a hole":       {sent: 10, floor: 30},
		"a tail that nobody sends": {sent: 5, floor: 5},
		"rows that are not wanted": {sent: 5, floor: 30, asked: coverage.Interval{Next: 5}},
	} {
		old := Known{Stream: sdk.Stream{Incarnation: "a"}, Raw: raw, Lane: heldSet([]coverage.Interval{{Next: c.sent}}), Floors: sdk.Floors{Live: c.floor}}
		u := unsentInOrder([]Known{old}, Options{Within: c.asked})
		other := sdk.Stream{Incarnation: "a~1"}
		if u.hasAnyOf([]sdk.Stream{other, old.Stream}) != c.waits || u.hasAnyOf([]sdk.Stream{other}) {
			t.Errorf("%s: want %t, and for no other stream", name, c.waits)
		}
	}
}
