package recovery

import (
	"cmp"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// written holds the positions of a receipt that awaits a flush.
type written struct {
	seq    uint64
	stream sdk.Stream
	held   []coverage.Interval
}

// answers are what the sink has said of each stream.
type answers map[sdk.Stream]*answer

// answer holds the positions that are durable, and those rejected permanently.
type answer struct{ held, aside coverage.Set }

func (a answers) of(s sdk.Stream) *answer {
	if a[s] == nil {
		a[s] = &answer{}
	}
	return a[s]
}

func (a answers) hold(s sdk.Stream, held []coverage.Interval) {
	for _, i := range held {
		a.of(s).held.AddHeld(i)
	}
}

func (s *session) handleReceipt(r sdk.Receipt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.open[r.Seq]
	if b == nil || len(r.Outcomes) != 1 {
		s.failLocked(sdk.Errorf(sdk.KindRetryable, "talk to the sink", "a receipt for batch %d, which is not open, or not for its one span", r.Seq))
		return
	}
	o := &r.Outcomes[0]
	if o.Stream != b.span.Stream || o.Run != b.span.Run || o.From != b.span.From || o.Next != b.span.Next {
		s.failLocked(sdk.Errorf(sdk.KindRetryable, "talk to the sink", "a receipt for [%d,%d) of %s in batch %d, which is not open there", o.From, o.Next, o.Stream, r.Seq))
		return
	}
	delete(s.open, r.Seq)
	s.bytes -= weight(b.batch)
	switch o.Kind {
	case sdk.Durable, sdk.Written:
		s.confirmed += b.rows()
		s.hold(r.Seq, o.Stream, []coverage.Interval{{From: o.From, Next: o.Next}})
		b.frame.release()
	case sdk.Rejected:
		s.reject(r.Seq, o)
		b.frame.release()
	default:
		s.refused, b.reason = append(s.refused, b), o.Reason
		s.refusedBytes += weight(b.batch)
	}
	s.signal()
}

// reject sets aside the rejected rows, or the whole span if none is named. The sink
// holds the rest.
func (s *session) reject(seq uint64, o *sdk.Outcome) {
	span := coverage.Interval{From: o.From, Next: o.Next}
	var not coverage.Set
	for _, r := range o.Rejected {
		not.AddHeld(coverage.Interval{From: r.Position, Next: r.Position + 1})
	}
	if len(o.Rejected) == 0 {
		not.AddHeld(span)
	}
	for _, i := range not.HeldWithin(span) {
		s.answers.of(o.Stream).aside.AddHeld(i)
	}
	s.hold(seq, o.Stream, not.Missing(span))
}

// hold notes what the sink has, or may have. s.mu is held.
func (s *session) hold(seq uint64, stream sdk.Stream, held []coverage.Interval) {
	s.heldAt = time.Now()
	if s.needsFlush {
		s.written = append(s.written, written{seq, stream, held})
		return
	}
	s.answers.hold(stream, held)
}

// handleFlushed marks everything written up to seq as durable.
func (s *session) handleFlushed(seq uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.written = slices.DeleteFunc(s.written, func(w written) bool {
		if w.seq > seq {
			return false
		}
		s.answers.hold(w.stream, w.held)
		return true
	})
	s.signal()
}

func (s *session) unanswered() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bytes
}

// inMemory returns the bytes of all unanswered and refused batches, and of the
// refused ones alone.
func (s *session) inMemory() (all, refused int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bytes + s.refusedBytes, s.refusedBytes
}

// takeConfirmed reports whether the sink has confirmed a record since the last call.
// Empty spans do not count.
func (s *session) takeConfirmed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.confirmed
	s.confirmed = 0
	return n > 0
}

func (s *session) takeRefused() []*part {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.refused
	slices.SortFunc(r, func(a, b *part) int { return cmp.Compare(a.span.From, b.span.From) })
	s.refused, s.refusedBytes = nil, 0
	return r
}

// takeAnswers returns the positions held and set aside since the last call.
func (s *session) takeAnswers() answers {
	s.mu.Lock()
	defer s.mu.Unlock()
	taken := s.answers
	s.answers = answers{}
	return taken
}
