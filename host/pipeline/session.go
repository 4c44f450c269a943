package pipeline

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// session is one session with the gating sink: a queue that the loop fills and a
// goroutine that writes it. The queue holds admitted batches, so the budget bounds it.
type session struct {
	*sinksession.Session
	id                      uint64
	charge                  func(*sdk.Batch) int64
	wakeLoop                func()
	wakeWriter, wakeFlusher chan struct{}
	durables                atomic.Uint64 // receipts that made anything durable

	mu      sync.Mutex
	queue   []*sdk.Batch
	queued  int64  // the charge for queue
	took    uint64 // the latest seq that the writer has taken
	tookAt  time.Time
	below   int64 // wake the loop when queued falls below this; 0 for never
	flushTo uint64
}

// newSession returns a session whose writer has not started.
func newSession(id uint64, stop <-chan struct{}, charge func(*sdk.Batch) int64, wakeLoop func()) *session {
	return &session{id: id, charge: charge, wakeLoop: wakeLoop, wakeWriter: make(chan struct{}, 1), wakeFlusher: make(chan struct{}, 1),
		Session: sinksession.New(stop)}
}

func (s *session) noteReceipt(r sdk.Receipt) {
	if slices.ContainsFunc(r.Outcomes, func(o sdk.Outcome) bool { return o.Kind == sdk.Durable }) {
		s.durables.Add(1)
	}
}

func (s *session) push(b *sdk.Batch) {
	s.mu.Lock()
	s.queue = append(s.queue, b)
	s.queued += s.charge(b)
	s.mu.Unlock()
	signal(s.wakeWriter)
}

// waiting returns the charge for the batches that the writer has not taken.
func (s *session) waiting() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queued
}

// blockedAfter is how long the writer may take nothing before the sink counts as
// blocked, possibly waiting for a Flush.
const blockedAfter = 250 * time.Millisecond

// isBelow reports whether less than charge is queued, or the writer is blocked. If
// too much is queued, the loop is woken once that changes.
func (s *session) isBelow(charge int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queued < charge {
		return true
	}
	s.below = max(s.below, charge)
	return charge > 0 && time.Since(s.tookAt) > blockedAfter
}

// worksOff reports whether at least charge is queued and the writer has taken a batch
// within patience. If so, the loop is woken once less is queued.
func (s *session) worksOff(charge int64, patience time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queued < charge || time.Since(s.tookAt) > patience {
		return false
	}
	s.below = max(s.below, charge)
	return true
}

// taken is the newest seq that the writer has taken.
func (s *session) taken() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.took
}

func (s *session) flush(seq uint64) {
	s.mu.Lock()
	s.flushTo = seq
	s.mu.Unlock()
	signal(s.wakeFlusher)
}

// write sends what the loop queues, in order.
func (s *session) write(ctx context.Context, w sdk.Writer) {
	s.WriteAll(ctx, s.wakeWriter, s.pop, func(b *sdk.Batch) error {
		faultpoint.Hit("write")
		return w.Write(ctx, b)
	})
}

// pop takes the next batch off the queue, or returns nil.
func (s *session) pop() *sdk.Batch {
	s.mu.Lock()
	if len(s.queue) == 0 {
		s.mu.Unlock()
		return nil
	}
	b := s.queue[0]
	s.queue[0] = nil
	s.queue = s.queue[1:]
	s.queued -= s.charge(b)
	s.took, s.tookAt = b.Seq, time.Now()
	wake := s.queued < s.below
	if wake {
		s.below = 0
	}
	s.mu.Unlock()
	if wake {
		s.wakeLoop()
	}
	return b
}

// flusher forwards flushes on a goroutine of its own, because Write may be blocked.
func (s *session) flusher(ctx context.Context, w sdk.Writer) {
	f, ok := w.(sdk.Flusher)
	for s.Wait(ctx, s.wakeFlusher) {
		s.mu.Lock()
		seq := s.flushTo
		s.mu.Unlock()
		if !ok {
			continue // each batch is answered by itself
		}
		if err := f.Flush(ctx, seq); err != nil {
			s.Fail(err)
			return
		}
	}
}
