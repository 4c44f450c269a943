package reset

import (
	"testing"

	"github.com/twg-io/twg/sdk/coverage"
)

func TestWhichResetsKeepTheCursor(t *testing.T) {
	read := &coverage.Set{}
	read.AddHeld(coverage.Interval{Next: 150})
	for from, want := range map[int64]bool{10: false, 11: true, 150: true, 151: false} {
		if got := continues(Offer{Earliest: 10}, from, read); got != want {
			t.Errorf("a reset to %d of a log from 10 that was read to 150 keeps it: %t", from, got)
		}
	}
}
