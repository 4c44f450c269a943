package recovery

import (
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// search finds the records in one window that crash the secondary. After a session
// dies, the rest of the window is sent in groups, each answered before the next
// starts. A group that kills a session is resent in groups a sixteenth the size,
// down to a single record: the suspect. Past that point the size doubles with each
// answered group.
//
// The suspect is sent alone, alternating with groups of other records. A crash
// counts as evidence only between two successes (see health), because an outage such
// as a full disk makes every record look guilty.
type search struct {
	groupSize int   // records per group; 0 (unlimited) until a session dies
	inGroup   int   // records in the current group
	lastSent  int64 // position of the latest record sent
	growFrom  int64 // last position of the group that killed a session

	// For the current claim: the finished positions, the records that ended a session on
	// their own, and those among them for which the sink reported an error instead of
	// crashing.
	done, tried, failed coverage.Set
	// deferred holds records that ended a session on their own under any claim. They are
	// sent last.
	deferred    coverage.Set
	suspect     coverage.Interval // one record; empty: there is none
	evidence    int
	groupsLeft  int       // groups to send before the suspect's next turn
	cooldownEnd time.Time // until then, deferred records are sent only after a success
}

var (
	errInconclusive        = errors.New("either this record crashes the secondary or it accepts nothing at all; no other records are left to tell which")
	errSessionsKeepFailing = errors.New("the secondary's sessions end, whatever it is sent")
	errSearchOutOfTime     = errors.New("a session has ended, and the window's time is over")
)

// begin prepares the search for another claim of its window.
func (f *search) begin(w *sdk.RecoveryWindow) {
	f.done, f.tried, f.failed = coverage.Set{}, coverage.Set{}, coverage.Set{}
	if w.RetrySetAside { // an operator asked for this retry
		f.cooldownEnd = time.Time{}
	}
}

// inconclusive ends a claim that can yield no more evidence, and starts the
// cooldown.
func (f *search) inconclusive(w *sdk.RecoveryWindow) error {
	if !f.coolingDown() {
		f.cooldownEnd = time.Now().Add(CheckEvery)
	}
	return fmt.Errorf("the record at %d of %s: %w", f.suspect.From, w.Stream, errInconclusive)
}

func (f *search) coolingDown() bool { return time.Now().Before(f.cooldownEnd) }

// next returns what to send now, and whether it is the suspect alone. The suspect
// goes after a success, or once when nothing else is left. An empty result while
// there is a suspect means that the search is inconclusive.
func (f *search) next(todo []coverage.Interval, healthy bool) (selected []coverage.Interval, alone bool) {
	left := without(without(todo, &f.done), &f.failed)
	if !f.suspect.Empty() && len(within(left, f.suspect.From, f.suspect.Next)) == 0 { // delivered after all, or set aside
		f.suspect, f.evidence = coverage.Interval{}, 0
	}
	if f.suspect.Empty() {
		f.pickSuspect(left)
	}
	if f.suspect.Empty() {
		f.groupsLeft = 0
		return left, false
	}
	f.groupsLeft = 2 - f.evidence%2 // vary the count, in case every second session dies anyway
	others := f.others(left)
	if healthy || len(others) == 0 && !f.coolingDown() && len(f.tried.HeldWithin(f.suspect)) == 0 {
		return []coverage.Interval{f.suspect}, true
	}
	return others, false
}

// others returns the records to compare the suspect with: first those that never
// ended a session, then the deferred ones, once per claim.
func (f *search) others(left []coverage.Interval) []coverage.Interval {
	var one coverage.Set
	one.AddHeld(f.suspect)
	left = without(without(left, &one), &f.tried)
	if selected := without(left, &f.deferred); len(selected) > 0 || f.coolingDown() {
		return selected
	}
	return left
}

// onlySuspectsLeft reports whether nothing is left to compare the suspect with.
func (f *search) onlySuspectsLeft(todo []coverage.Interval) bool {
	return len(f.others(without(without(todo, &f.done), &f.failed))) == 0
}

// suspectsIn returns the suspects that lie within aside.
func (f *search) suspectsIn(aside []coverage.Interval) (out []coverage.Interval) {
	all := f.deferred.Clone()
	all.AddHeld(f.suspect)
	for _, i := range aside {
		out = append(out, all.HeldWithin(i)...)
	}
	return out
}

// pickSuspect makes the first deferred record in left the suspect.
func (f *search) pickSuspect(left []coverage.Interval) {
	for _, i := range left {
		if waits := f.deferred.HeldWithin(i); len(waits) > 0 {
			f.suspect, f.evidence = coverage.Interval{From: waits[0].From, Next: waits[0].From + 1}, 0
			return
		}
	}
}
