package source

import (
	"time"

	"github.com/twg-io/twg/sdk"
)

// flushAfter is how long files wait for room before the host is made to flush. If they
// never waited, more busy files than it carries would cost Parquet a file at every look.
const flushAfter = 10 * time.Second

// leave picks runs for the host to give up: those of files that are gone and,
// if room is needed, those that have nothing to read. It takes runs that are not
// durable yet only if there are no others, because the host then flushes its sink.
// The table is locked.
func (t *table) leave(needRoom bool) []uint64 {
	if !needRoom {
		return t.done.pick(func(f *file) bool { return f.isDurable() && f.ended })
	}
	if runs := t.durable.pick((*file).isDurable); len(runs) > 0 || !t.mayFlush() {
		return runs
	}
	return t.held.pick(func(*file) bool { return true })
}

func (f *file) isDurable() bool { return f.state == started && f.durable >= f.next }

// shortlist spares leave, which is called at every change, a search through all that are held.
// Only a turn or a commit makes a file one to pick. The table is locked.
func (t *table) shortlist(f *file) {
	t.durable.put(f, f.isDurable())
	t.done.put(f, f.isDurable() && f.ended)
}

type fileSet map[*file]struct{}

func (s fileSet) put(f *file, member bool) {
	if member {
		s[f] = struct{}{}
	} else {
		delete(s, f)
	}
}

// mayFlush lets files that were never read go ahead once all others are read. One may
// be behind then: the last waits in finish for the next.
func (t *table) mayFlush() bool {
	neverRead := t.waiting[0].name == sdk.Stream{}
	return neverRead && t.unstarted == 0 && t.behind <= 1 || time.Since(t.announcedAt) >= flushAfter
}

// announced begins the wait for room anew. The table is locked.
func (t *table) announced() {
	if t.announcedAt = time.Now(); len(t.waiting) > 0 {
		time.AfterFunc(flushAfter, func() { t.locked(func() {}) })
	}
}

// pick marks idle files as leaving, and returns their runs.
func (s fileSet) pick(such func(*file) bool) (runs []uint64) {
	for f := range s {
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
