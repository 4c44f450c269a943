package lane

import (
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// stream is the lane's state for one stream.
type stream struct {
	// Everything below raw's frontier has been offered, or never will be. storedFloor is
	// the live floor in the store.
	frontier, storedFloor int64
	// held and aside have been answered but not yet recorded.
	held, aside []coverage.Interval
	spans       []*span // those that are open, and some that no longer are
	dropped     bool
	// running is set between Begin and Drop or Shelve. Other streams are forgotten once
	// all about them is recorded.
	running bool
}

func (l *Lane) stream(s sdk.Stream) *stream {
	st := l.streams[s]
	if st == nil {
		st = &stream{}
		l.streams[s] = st
	}
	return st
}

// Continues reports whether the lane has followed s up to position without a Drop. A
// run that begins there needs no new live floor, and what is buffered stays the lane's.
func (l *Lane) Continues(s sdk.Stream, position int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.streams[s].continuesAt(position)
}

func (st *stream) continuesAt(position int64) bool {
	return st != nil && !st.dropped && st.frontier == position
}

// Begin starts a run of s at floor, raw's first hole. Unless the lane Continues there,
// the store must already have it as the lane's live floor.
func (l *Lane) Begin(s sdk.Stream, floor int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	continues, st := l.streams[s].continuesAt(floor), l.stream(s)
	if st.running = true; continues {
		return
	}
	st.dropped = false
	st.frontier, st.storedFloor = floor, floor // lower than before if raw has fallen back
}

// Advance moves raw's frontier for s. Call it after offering the batches below it.
func (l *Lane) Advance(s sdk.Stream, frontier int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if st := l.streams[s]; st != nil && !st.dropped && frontier > st.frontier {
		st.frontier = frontier
		wake(l.wakeRecorder)
	}
}

// Shelve ends the runs of streams, but goes on delivering what it has of them.
func (l *Lane) Shelve(streams ...sdk.Stream) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range streams {
		l.stream(s).running = false
	}
}

// Drop ends the runs of streams. Queued spans are discarded; receipts for those in
// flight still count.
func (l *Lane) Drop(streams ...sdk.Stream) {
	if len(streams) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	buffered := 0
	for _, s := range streams {
		buffered += l.stream(s).drop()
	}
	if buffered > 0 {
		l.dropQueued()
	}
	// Spans in flight may still be written, so the floor stays below them even if their
	// session dies.
	unflushed := l.lowestUnflushed()
	for _, s := range streams {
		st := l.stream(s)
		st.frontier = min(st.frontier, st.lowestOpen(unflushed))
	}
	wake(l.wakeRecorder)
}

// drop keeps the open spans from being resent, and counts them. A new run may begin
// before they are requeued, and by then they belong to recovery.
func (st *stream) drop() int {
	st.dropped, st.running = true, false
	for _, s := range st.openSpans() {
		s.stale = true
	}
	return len(st.spans)
}
