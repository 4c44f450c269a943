package typedtable

import "testing"

// A retry can share a transaction with later records, and come behind them.
func TestOnlyALaterPositionImpliesANote(t *testing.T) {
	tg := shape{tracked: true}.target(t)
	early, late := change{position: 1, deletes: true}.row(t, tg), change{position: 9, deletes: true}.row(t, tg)
	if got := notesOf([]row{early, late}); len(got) != 1 || got[0].position != 9 {
		t.Errorf("in order: %+v", got)
	}
	if got := notesOf([]row{late, early}); len(got) != 2 {
		t.Errorf("behind a later one: %+v", got)
	}
}
