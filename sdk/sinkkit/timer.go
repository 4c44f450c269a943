package sinkkit

import (
	"cmp"
	"time"

	"github.com/twg-io/twg/sdk"
)

// FlushGrace is how long a Flush waits for the next of the batches that it has
// overtaken, so that they make one file and not many.
const FlushGrace = 50 * time.Millisecond

// Timer says when an open file is due: because it is full, because it is old, or
// because the host asked for a Flush. Guard it with the lock that guards the file.
type Timer struct {
	// C fires when Due may have become true. Reading it needs no lock.
	C <-chan time.Time

	limits      Limits
	alarm       *time.Timer
	open        bool
	first, last uint64 // the open file's batches
	flush       uint64 // the highest seq that Flush asked for
	old, due    time.Time
}

// NewTimer returns the timer of a session that has no open file yet.
func NewTimer(ses sdk.Session, limits Limits) *Timer {
	alarm := time.NewTimer(limits.Age)
	alarm.Stop()
	return &Timer{C: alarm.C, limits: limits.in(ses), alarm: alarm}
}

// Add notes that the open file took a batch and has so many rows and bytes now.
func (t *Timer) Add(seq uint64, rows, bytes int64) (due bool) {
	if !t.open {
		t.open, t.first, t.old = true, seq, time.Now().Add(t.limits.Age)
		t.dueIn(t.limits.Age)
	}
	t.last = seq
	return t.limits.Age <= 0 || t.limits.Reached(rows, bytes) || t.Flush(t.flush)
}

// Flush notes the host's request, which also holds for batches that are yet to come.
func (t *Timer) Flush(seq uint64) (due bool) {
	t.flush = max(t.flush, seq)
	if !t.open || t.first > t.flush {
		return false
	}
	t.dueIn(min(cmp.Or(t.limits.Grace, FlushGrace), time.Until(t.old)))
	return t.last >= t.flush
}

// Due reports whether the open file's time has come.
func (t *Timer) Due() bool { return t.open && !time.Now().Before(t.due) }

// Reset notes that the open file was sealed or dropped.
func (t *Timer) Reset() {
	t.open = false
	t.alarm.Stop()
}

func (t *Timer) dueIn(d time.Duration) {
	t.due = time.Now().Add(d)
	t.alarm.Reset(d)
}
