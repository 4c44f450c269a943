package lane

import (
	"math"
	"slices"
)

// span is the state of one span of a piece. Its stream lists it too, so that nothing
// about one stream has to go through the whole buffer.
type span struct {
	from  int64
	open  bool // not finished
	stale bool // its run was dropped, so it is not resent
}

func isOpen(s span) bool { return s.open }

// track opens the spans of p. l.mu must be held.
func (l *Lane) track(p *piece) {
	p.spans = make([]span, len(p.batch.Spans))
	for i, s := range p.batch.Spans {
		st := l.stream(s.Stream)
		p.spans[i] = span{from: s.From, open: true, stale: st.dropped}
		st.spans = append(st.spans, &p.spans[i])
	}
}

// await expects an answer for each open span.
func (p *piece) await() {
	p.awaited = make([]bool, len(p.spans))
	for i, s := range p.spans {
		p.awaited[i] = s.open
	}
}

// closeSpans finishes all of p's.
func (p *piece) closeSpans() { clear(p.spans) }

// openSpans forgets those that are finished, and returns the others.
func (st *stream) openSpans() []*span {
	st.spans = slices.DeleteFunc(st.spans, func(s *span) bool { return !s.open })
	return st.spans
}

// lowestOpen returns the first position that may still be written or confirmed, or none.
func (st *stream) lowestOpen(unflushed map[*stream]int64) int64 {
	lowest, ok := unflushed[st]
	if !ok {
		lowest = none
	}
	for _, s := range st.openSpans() {
		lowest = min(lowest, s.from)
	}
	return lowest
}

const none = math.MaxInt64

// lowestUnflushed returns the first written position of each stream that has one. A Flush
// may still confirm it, so recovery has to keep away. l.mu must be held.
func (l *Lane) lowestUnflushed() map[*stream]int64 {
	if l.ses == nil {
		return nil
	}
	out := map[*stream]int64{}
	for _, w := range l.ses.written {
		if at, ok := out[w.stream]; !ok || w.held[0].From < at {
			out[w.stream] = w.held[0].From
		}
	}
	return out
}
