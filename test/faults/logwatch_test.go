package main

import (
	"testing"
	"time"

	"github.com/twg-io/twg/test/faults/verify"
)

func TestOnlyWhatIsInFlightMayComeAgain(t *testing.T) {
	w := newWatcher("", "")
	w.log = &logWatch{}
	rows := make([]verify.Row, 2)
	rows[1].Position = 1
	w.noteEntry(1, rows)
	w.note(verify.Sample{Why: whyNow, At: -time.Hour, Committed: map[int32]int64{0: 1}})
	if w.noteEntry(2, rows); w.log.late.Count != 1 {
		t.Errorf("found %v, want position 0 alone", w.log.late)
	}
}
