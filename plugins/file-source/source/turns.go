package source

import (
	"context"
	"os"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// turn is a file in the hands of a reader. cancel ends it, done says that it
// has.
type turn struct {
	file  *file
	run   uint64
	from  int64
	path  string
	since time.Time // the file's
	// first: nothing of the run was looked at before.
	first bool
	// overtakes: it is the file's first although its elders are not done.
	overtakes bool
	// plain: the file was opened, and is not compressed.
	plain bool
	// inCopy: the file was cut, and its rest is read from a copy.
	inCopy bool

	// These are the file's, as the turn found them.
	name                   sdk.Stream
	rotatedOf              *lineage
	trail                  *trail
	copy                   string
	pin                    *os.File
	witness                content.Witness
	modified               time.Time // when it was last known to be itself
	shrankAfter            time.Time
	sighted                sighting
	last, gone, final, cut bool
	archived               bool

	cancel context.CancelFunc
	done   chan struct{}
}

func turnOf(f *file) *turn {
	return &turn{
		file: f, run: f.run, from: f.next, path: f.path, since: f.since, first: !f.caught, archived: f.archived != nil,
		name: f.name, copy: f.copy, pin: f.pin, witness: f.witness, modified: f.known.mtime, trail: f.trail, shrankAfter: f.shrankAfter,
		last: f.last, gone: f.gone || f.placeholder, rotatedOf: f.rotatedOf, final: f.final, cut: f.cut, sighted: f.sighted, done: make(chan struct{}),
	}
}

// take waits for a file that has something to read, and gives it to the
// caller, who must call endTurn. most is as for next.
func (t *table) take(ctx context.Context, most int) (tn *turn, turnCtx context.Context, err error) {
	err = t.await(ctx, func() bool {
		i := t.due(most)
		if i < 0 || ctx.Err() != nil { // an elder whose turn was cut short looks finished
			return false
		}
		f := t.ready[i]
		copy(t.ready[1:], t.ready[:i])
		t.ready = t.ready[1:]
		tn = turnOf(f)
		tn.overtakes = !f.overtook && t.awaits(f, true) != nil
		f.queued, f.dirty, f.trail, f.overtook = false, false, nil, f.overtook || tn.overtakes
		turnCtx, tn.cancel = context.WithCancel(ctx)
		f.turn = tn
		return true
	})
	return tn, turnCtx, err
}

// endTurn gives a file back. more: it is known to have more to read.
func (t *table) endTurn(tn *turn, more, failed bool) {
	tn.cancel()
	t.locked(func() {
		f := tn.file
		f.turn, f.failed = nil, f.failed || failed
		again := f.dirty || more
		if f.dirty = false; again && (!f.strayed || f.gone) { // else the scanner offers it, once it knows where it is
			t.offer(f)
		}
		t.shortlist(f)
		close(tn.done)
	})
}

// delivered notes how far a turn has come. false: its run is over, and
// nothing of it may be sent.
func (t *table) delivered(tn *turn, next int64, w content.Witness) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if tn.file.state != started || tn.file.run != tn.run {
		return false
	}
	tn.file.next, tn.file.witness, tn.witness = next, w, w
	return true
}

// finish is called before the host can see that it has all that a file holds.
// A host that runs until it has caught up ends when it has caught up with every
// stream that it knows: so it waits until the host has another one to catch up
// with, or knows all that there are.
func (t *table) finish(ctx context.Context, tn *turn) error {
	return t.await(ctx, func() bool {
		f := tn.file
		switch {
		case f.state != started || f.run != tn.run || f.caught:
			return true
		case t.behind > 1, !t.looking && len(t.waiting) == 0 && t.unstarted == 0:
			f.caught = true
			if t.behind--; t.behind == 0 {
				t.all()
			}
			return true
		}
		return false
	})
}

// offerLater gives a file another turn after a pause. Others are read meanwhile.
func (t *table) offerLater(tn *turn) {
	f := tn.file
	t.locked(func() {
		if !f.postponed {
			f.postponed = true
			time.AfterFunc(retryPause, func() { t.locked(func() { t.retry(f) }) })
		}
	})
}

func (t *table) retry(f *file) {
	if f.postponed = false; t.streams[f.stream] == f {
		t.offer(f)
	}
}
