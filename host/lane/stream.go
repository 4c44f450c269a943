package lane

import (
	"maps"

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
// flight still count. Each call goes through the whole buffer.
func (l *Lane) Drop(streams ...sdk.Stream) {
	if len(streams) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range streams {
		st := l.stream(s)
		st.dropped, st.running = true, false
	}
	l.markStale()
	l.dropQueued()
	// Spans in flight may still be written, so the floor stays below them even if their
	// session dies.
	for s, open := range l.lowestOpenByStream() {
		if st := l.stream(s); st.dropped {
			st.frontier = min(st.frontier, open)
		}
	}
	wake(l.wakeRecorder)
}

// markStale keeps the buffered spans of dropped streams from being resent. A new run may
// begin before they are requeued, and by then they belong to recovery. l.mu must be held.
func (l *Lane) markStale() {
	mark := func(p *piece) {
		for i, sp := range p.batch.Spans {
			p.stale[i] = p.stale[i] || l.stream(sp.Stream).dropped
		}
	}
	for _, p := range l.queue {
		mark(p)
	}
	for p := range l.retrying {
		mark(p)
	}
	if l.ses != nil {
		for _, p := range l.ses.sent {
			mark(p)
		}
	}
}

// lowestOpenByStream returns the first open position of each stream that has one.
// l.mu must be held.
func (l *Lane) lowestOpenByStream() map[sdk.Stream]int64 {
	out := map[sdk.Stream]int64{}
	see := func(p *piece) {
		for i, s := range p.batch.Spans {
			if at, ok := out[s.Stream]; p.open[i] && (!ok || s.From < at) {
				out[s.Stream] = s.From
			}
		}
	}
	for _, p := range l.queue {
		see(p)
	}
	for p := range l.retrying {
		see(p)
	}
	if l.ses != nil {
		for p := range maps.Values(l.ses.sent) {
			see(p)
		}
		for _, w := range l.ses.written { // a Flush may still confirm it, so keep recovery away
			if at, ok := out[w.stream]; !ok || w.held[0].From < at {
				out[w.stream] = w.held[0].From
			}
		}
	}
	return out
}
