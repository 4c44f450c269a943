package source

import (
	"context"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// table knows what each stream is up to. It does no I/O. Safe for concurrent
// use.
type table struct {
	wanted func(sdk.Stream) bool // by the host

	mu      sync.Mutex
	changed chan struct{} // closed and replaced when anything changes

	streams map[sdk.Stream]*file
	waiting []*file // in the order in which they are announced
	ready   []*file // started, with something to read
	held    fileSet // announced or started
	// durable and done are those of held that leave looks at: see shortlist.
	durable, done fileSet
	// unstarted counts the fresh ones, behind those that are started but not
	// caught.
	unstarted, behind int
	suspects          []*file
	announcedAt       time.Time
	// lost are those that were renamed and not found there either: no place knows
	// them.
	lost []*file
	// lineages are those that have yet to be checked for doubtful rotations.
	lineages []*lineage
	// elders are the files that have left a name, by that name, oldest first.
	elders map[string][]*file
	// urgent are those of the names whose file does not wait for them.
	urgent map[string]bool
	looks  int // that are over
	// looking: the first look at the directory is not over.
	looking bool
	// listing: the directory is being walked, so more files may be about to wait.
	listing bool
	// hadAll: the host has once had all that there was. named are the last lines
	// that the log has named before, by path: how long they are.
	hadAll bool
	named  map[string]int64
}

func newTable(wanted func(sdk.Stream) bool) *table {
	return &table{
		wanted:  wanted,
		changed: make(chan struct{}), streams: map[sdk.Stream]*file{}, held: fileSet{}, durable: fileSet{}, done: fileSet{},
		looking: true, elders: map[string][]*file{}, urgent: map[string]bool{}, named: map[string]int64{},
	}
}

// wake says that something has changed. The table is locked.
func (t *table) wake() {
	close(t.changed)
	t.changed = make(chan struct{})
}

// await waits until ok, which is called with the table locked and may change
// it.
func (t *table) await(ctx context.Context, ok func() bool) error {
	for {
		t.mu.Lock()
		if ok() {
			t.mu.Unlock()
			return nil
		}
		changed := t.changed
		t.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// locked calls f with the table locked, and says that something has changed.
func (t *table) locked(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
	t.wake()
}

// add takes a file with a stream that is not known yet.
func (t *table) add(f *file) {
	t.locked(func() {
		t.streams[f.stream], f.foundAfter = f, t.looks
		if f.pin != nil {
			t.outlived(f)
		} else if t.beginsLikeAnElder(f) {
			t.limitWait(f.as, bannerPatience)
		}
		t.wait(f)
	})
}

// wait puts a file among those that are to be announced. The table is locked.
func (t *table) wait(f *file) {
	if !t.wanted(f.stream) {
		f.state = resting
		return
	}
	f.state, f.dirty = waiting, false
	t.waiting = append(t.waiting, f)
}

// list says that a walk of the directory begins or is over.
func (t *table) list(listing bool) { t.locked(func() { t.listing = listing }) }

// looked says that the first look at the directory is over.
func (t *table) looked() { t.locked(func() { t.looking = false }) }

// of returns a stream's file; nil: there is none.
func (t *table) of(s sdk.Stream) *file {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.streams[s]
}

// snapshot is a copy of what is known of a file.
func (t *table) snapshot(f *file) file {
	t.mu.Lock()
	defer t.mu.Unlock()
	return *f
}

// changedAt says that a file looks different now, lies elsewhere, or is there
// again.
func (t *table) changedAt(f *file, path string, s seen) {
	t.locked(func() {
		f.path, f.seen, f.since = path, s, time.Now()
		f.sighted = sighting{s, f.since}
		f.strayed, f.last, f.gone, f.ended, f.suspect = false, false, false, false, false
		f.pin, f.final, f.rotatedOf, f.copy, f.archived, f.lastCopy = nil, false, nil, "", nil, nil
		t.streams[f.stream] = f // it may have been forgotten just now
		t.dropElder(f)
		t.offer(f)
	})
}

// offer lets a file be read again. The table is locked.
func (t *table) offer(f *file) {
	switch {
	case f.state == resting:
		t.wait(f)
	case f.turn != nil || f.leaving:
		f.dirty = true
	case f.state == started && !f.queued && !f.gapped:
		f.queued = true
		t.ready = append(t.ready, f)
	}
}
