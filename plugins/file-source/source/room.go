package source

import (
	"time"

	"github.com/twg-io/twg/sdk"
)

// flushEvery is how often files that are read again and again may make the host flush.
// More of them than it carries would otherwise cost Parquet a file at every look.
const flushEvery = 10 * time.Second

// leave picks runs for the host to give up: those of files that are gone and,
// if room is needed, those that have nothing to read. It takes runs that are not
// durable yet only if nothing else can go on, because the host then flushes its sink.
// The table is locked.
func (t *table) leave(needRoom bool) []uint64 {
	runs := t.pick(func(f *file) bool { return f.durable >= f.next && (f.ended || needRoom) })
	if len(runs) > 0 || !needRoom || !t.mayFlush() {
		return runs
	}
	if runs = t.pick(func(f *file) bool { return !f.ended }); len(runs) > 0 {
		t.flushed = time.Now()
		time.AfterFunc(flushEvery, func() { t.locked(func() {}) })
	}
	return runs
}

// mayFlush allows for one file that is behind: the last one waits in finish for the next.
func (t *table) mayFlush() bool {
	neverRead := t.waiting[0].name == sdk.Stream{}
	return t.unstarted == 0 && t.behind <= 1 && (neverRead || time.Since(t.flushed) >= flushEvery)
}

// pick marks idle files as leaving, and returns their runs.
func (t *table) pick(such func(*file) bool) (runs []uint64) {
	for f := range t.held {
		idle := f.state == started && f.caught && f.turn == nil && !f.queued && !f.leaving && !f.gapped && !f.postponed
		if idle && such(f) {
			f.leaving = true
			runs = append(runs, f.run)
		}
		if len(runs) == announceAtOnce {
			break
		}
	}
	return runs
}

// stillLeaving are those of runs that the host has not dropped.
func (t *table) stillLeaving(runs []uint64) (left []uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range t.running(runs) {
		if f.leaving {
			left = append(left, f.run)
		}
	}
	return left
}
