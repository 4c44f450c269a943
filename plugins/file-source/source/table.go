package source

import (
	"context"
	"os"
	"sync"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// state is where a file's stream stands between this source and the host.
type state uint8

const (
	// waiting: there is something to read, and the host is to be told.
	waiting state = iota
	// announced: the host has been told; its Start is waited for.
	announced
	// started: a run is open.
	started
	// resting: the host was asked to forget it, because all of it is durable;
	// it is told again when there is more.
	resting
)

// file is one file of one identity, and its stream. The table guards it.
type file struct {
	stream sdk.Stream
	as     string // the name that says what it is compressed with
	path   string // where it lies now
	seen   seen
	since  time.Time // when it was first seen as it is now
	// known is how it looked when it was last known to be this file. What was seen
	// since may be of another one with its inode.
	known seen
	// sighted is its last change in place. It is never older than the shrinking that set cut.
	sighted sighting
	// pin is how it is read once it has left its name. The scanner closes it.
	pin *os.File
	// final: it has left its name, and nobody writes to it any more.
	final bool
	// rotatedOf is set if it was found under a rotated name: it is read only if it
	// was begun or missed.
	rotatedOf *lineage
	// copy is the incarnation of the file at path, if that is a copy of this one.
	copy string
	// archived is set if that copy is compressed.
	archived *content.Size
	// stored: at a start, the sink held a part of it. begun: it did, or had it begin
	// anew, as twg reset does.
	stored, begun bool
	// resumed is the witness with which its first run began.
	resumed content.Witness
	// foundAfter is how many looks were over when it was found.
	foundAfter int
	// overlapsAt is where the lines begin that it got beside its log's new file; 0: it has none.
	overlapsAt int64
	// overtook: it had a turn before its elders were done. failed: its turn ends the source.
	overtook, failed bool
	// shrankAfter is when it was last known to be itself, if it was seen to shrink since.
	shrankAfter time.Time
	// trail is kept from when it began anew until its next turn.
	trail *trail
	// lastCopy is set once a turn has found another content in its place: the copy that was read, if any.
	lastCopy *rotation
	hole     hole
	// placeholder: it stands for a file with nothing to read, and its stream ends at once.
	placeholder bool

	// name is what the sink calls the stream: another one after each cut.
	name sdk.Stream
	// witness stands for what was delivered.
	witness content.Witness
	// cut: it was seen shorter than what was delivered. gapped: the host was told
	// of a cut, and its next Start is waited for.
	cut, gapped bool

	state state
	run   uint64 // of state started
	// measuredRun is the last run whose end was told, if positions are the file's bytes.
	measuredRun uint64
	// next is how far the run was delivered; durable how far the host says
	// that everything is.
	next, durable int64
	// queued: it waits for a reader. dirty: it has changed while it could not
	// be queued.
	queued, dirty bool
	turn          *turn
	// postponed: it gets another turn after a passing error.
	postponed bool
	// fresh: it was announced and not started since.
	fresh bool
	// caught: the host was given, or is just being given, all that the file
	// held when its run began.
	caught bool
	// suspect: it has an end that may not be its last, and is tried again when
	// nobody writes to it any more.
	suspect bool
	// strayed: it was not found at its path.
	strayed bool
	// last: it lies elsewhere, where it is read to its end once. gone: there is
	// nothing to read any more. ended: the host was told so, and is to give it
	// up.
	last, gone, ended bool
	// leaving: the host is being asked to give it up.
	leaving bool
}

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
