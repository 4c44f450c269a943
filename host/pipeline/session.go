package pipeline

import (
	"context"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// session is one sink session: a queue that the loop fills (what is in it has
// been admitted, so the budget bounds it) and one goroutine that writes it.
type session struct {
	*sinksession.Session
	id uint64

	mu      sync.Mutex
	queue   []*sdk.Batch
	queued  int64  // what the budget is charged for queue
	took    uint64 // the newest seq that the writer has taken
	tookAt  time.Time
	below   int64 // once queued is, the loop wants to know; 0: it does not
	tell    func()
	charge  func(*sdk.Batch) int64
	flushTo uint64
	wake    chan struct{} // for the writer
	wakeFl  chan struct{} // for the flusher
}

// newSession returns a session that nothing serves yet. tell wakes the loop.
func newSession(id uint64, stop <-chan struct{}, charge func(*sdk.Batch) int64, tell func()) *session {
	return &session{id: id, charge: charge, tell: tell, wake: make(chan struct{}, 1), wakeFl: make(chan struct{}, 1),
		Session: sinksession.New(stop)}
}

func (s *session) push(b *sdk.Batch) {
	s.mu.Lock()
	s.queue = append(s.queue, b)
	s.queued += s.charge(b)
	s.mu.Unlock()
	signal(s.wake)
}

// waiting is what the budget is charged for what the writer has not taken yet.
func (s *session) waiting() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queued
}

// blocked is how long a writer may take nothing: then the sink takes nothing,
// and may wait for a Flush before it does.
const blocked = 250 * time.Millisecond

// isBelow reports whether less than that is waiting, or the writer is blocked
// while it should. If not, the loop is told when less is.
func (s *session) isBelow(charge int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queued < charge {
		return true
	}
	s.below = max(charge, 0)
	return charge > 0 && time.Since(s.tookAt) > blocked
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
	signal(s.wakeFl)
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

var errStopped = sinksession.ErrStopped

// runSink keeps a sink session open until ctx ends or the pipeline stops.
// Closing it is given up when end does.
func (p *Pipeline) runSink(ctx, end context.Context) {
	var current *session
	loop := sinksession.Loop{Backoff: sinksession.Backoff{Max: longestPause}, Stop: p.stopSink, OnRetry: func(err error, delay time.Duration) {
		ses, retry := current, time.Now().Add(delay)
		p.box.post(func() { p.at.sinkRetry = retry; p.sessionDown(ses, err) })
	}}
	loop.KeepOpen(ctx, func(id uint64) error {
		current = newSession(id, p.stopSink, p.charge, func() { p.box.post(func() {}) })
		return p.liveSession(ctx, end, current)
	})
}

// liveSession opens a session and serves it until it fails or is stopped.
func (p *Pipeline) liveSession(ctx, end context.Context, ses *session) error {
	w, err := p.cfg.Gate().Open(ctx, sdk.Session{
		ID: ses.id, Role: sdk.RoleGating, Pipeline: p.cfg.Name, Owner: p.cfg.Owner, Limits: p.cfg.Limits, Granularity: p.sinkGranularity(),
		Report:  func(r sdk.Receipt) { p.box.post(func() { p.receipt(ses, r) }) },
		Flushed: func(uint64) {}, // a sink that gates is durable
		Fail:    ses.Fail,
	})
	if err != nil {
		return err
	}
	if err := p.compare(ctx); err != nil {
		p.closeWriter(end, w, err)
		return err
	}
	p.box.post(func() { p.sessionUp(ses) })
	return ses.Serve(ctx, func(cause error) { p.closeWriter(end, w, cause) },
		func(ctx context.Context) { ses.write(ctx, w) },
		func(ctx context.Context) { ses.flusher(ctx, w) })
}

// closeWriter ends a session in good order if it was stopped, else aborts it.
func (p *Pipeline) closeWriter(end context.Context, w sdk.Writer, why error) {
	if err := sinksession.Close(end, w, why != errStopped); err != nil && why == errStopped {
		p.log.Warn("closing the sink", "error", err)
	}
}

// write sends what the loop queues, in order.
func (s *session) write(ctx context.Context, w sdk.Writer) {
	s.WriteAll(ctx, s.wake, s.pop, func(b *sdk.Batch) error {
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
	tell := s.queued < s.below
	if tell {
		s.below = 0
	}
	s.mu.Unlock()
	if tell {
		s.tell()
	}
	return b
}

// flusher passes Flush on, beside a Write that may be blocked.
func (s *session) flusher(ctx context.Context, w sdk.Writer) {
	f, ok := w.(sdk.Flusher)
	for s.Wait(ctx, s.wakeFl) {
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

func (p *Pipeline) sinkGranularity() sdk.Granularity {
	for _, g := range p.cfg.TopicGranularity {
		if g == sdk.GranularityRecord {
			return g
		}
	}
	return p.cfg.Granularity
}
