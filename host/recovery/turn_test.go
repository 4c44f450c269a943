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
		waits       bool
	}{
		"a backlog":                {sent: 5, floor: 30, waits: true},
		"rows behind a hole":       {sent: 10, floor: 30},
		"a tail that nobody sends": {sent: 5, floor: 5},
	} {
		old := Known{Raw: raw, Lane: heldSet([]coverage.Interval{{Next: c.sent}}), Floors: sdk.Floors{Live: c.floor}}
		if hasUnsent(old) != c.waits {
			t.Errorf("%s: want %t", name, c.waits)
		}
	}
}
