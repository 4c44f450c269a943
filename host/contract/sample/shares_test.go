package sample

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestWhenASampleSuffices(t *testing.T) {
	for name, c := range map[string]struct {
		tally
		want bool
	}{
		"too few records":        {tally{filled: 99, records: 99}, false},
		"all that were begun":    {tally{filled: 1, records: 100}, true},
		"others have yet to add": {tally{open: 1, filled: together - 1, records: 999}, false},
		"enough streams of many": {tally{open: 999, filled: together, records: 100}, true},
		"no more room":           {tally{open: 999, records: 1, bytes: MaxBytes}, true},
	} {
		if got := c.suffices(100); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestRotationsTakeNoRoomFromTheirLog(t *testing.T) {
	streams := []sdk.Resolved{
		{Stream: sdk.Stream{Topic: "a.log", Incarnation: "old"}},
		{Stream: sdk.Stream{Topic: "a.log", Incarnation: "live"}},
		{Stream: sdk.Stream{Topic: "b.log"}},
	}
	if got := roomOfEach(streams); got != MaxBytes/2 {
		t.Errorf("each has %d bytes", got)
	}
}
