package recovery

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
)

// session is a worker's session with the secondary. One goroutine writes; receipts
// arrive on others.
type session struct {
	id  uint64
	w   sdk.Writer
	seq uint64
	// needsFlush means that receipts count only after a flush.
	needsFlush bool
	// life ends when the session fails: a Write that waits for room returns.
	life context.Context
	end  context.CancelFunc

	mu      sync.Mutex
	open    map[uint64]*part
	bytes   int64
	answers answers   // of the current delivery, and not yet recorded
	written []written // written but not flushed
	refused []*part   // to be sent again
	// refusedBytes is the weight of refused, which stays in memory until it is resent.
	refusedBytes int64
	changed      chan struct{}
	err          error
	sinkErr      error     // the cause that the sink reported
	confirmed    int       // records that were answered
	heldAt       time.Time // when the sink last took a batch
}

func (r *Worker) openSession(ctx context.Context) (*session, error) {
	r.lastSession++
	s := &session{id: r.lastSession, open: map[uint64]*part{}, answers: answers{}, changed: make(chan struct{}, 1), needsFlush: r.cfg.DurableFlush}
	s.life, s.end = context.WithCancel(context.WithoutCancel(ctx))
	w, err := r.cfg.Sink.Open(ctx, sdk.Session{
		ID: s.id, Role: sdk.RoleSecondary, Rebuilds: r.cfg.InOrder == nil, Pipeline: r.cfg.Pipeline, Owner: r.cfg.Owner, Limits: r.cfg.Limits,
		Report: s.handleReceipt, Flushed: s.handleFlushed, Fail: s.failFromSink,
	})
	if err != nil {
		s.end()
		return nil, fmt.Errorf("open secondary %s: %w", r.cfg.Lane, err)
	}
	s.w = w
	return s, nil
}

func (s *session) signal() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

func (s *session) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failLocked(err)
}

// failFromSink fails the session with the cause that the sink reported.
func (s *session) failFromSink(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sinkErr = err
	s.failLocked(err)
}

// awaitCause waits briefly for the sink to report why the session ended, since a
// Write can fail before that report arrives.
func (s *session) awaitCause(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sinksession.CloseTimeout)
	defer cancel()
	for {
		s.mu.Lock()
		why, err := s.sinkErr, s.err
		s.mu.Unlock()
		if why != nil {
			return why
		}
		select {
		case <-s.changed:
		case <-ctx.Done():
			return err
		}
	}
}

func (s *session) failLocked(err error) {
	if s.err == nil {
		s.err = err
		s.end()
	}
	s.signal()
}

// send writes a batch of one span.
func (s *session) send(ctx context.Context, b *part) error {
	s.mu.Lock()
	if err := s.err; err != nil { // do not blame a batch that was never sent
		s.mu.Unlock()
		return err
	}
	s.seq++
	b.batch.Seq = s.seq
	s.open[s.seq] = b
	s.bytes += weight(b.batch)
	s.mu.Unlock()
	life, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.life, cancel)()
	return s.failOnError(ctx, s.w.Write(life, b.batch))
}

// failOnError fails the session if a call to the sink failed while ctx was still
// live. It returns err.
func (s *session) failOnError(ctx context.Context, err error) error {
	if err != nil && ctx.Err() == nil {
		s.fail(err)
	}
	return err
}

// dead reports whether the session has failed.
func (s *session) dead() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err != nil
}

// awaitReceipts flushes and waits until at most bytes are unanswered. With zero it
// also waits for the flush to complete.
func (s *session) awaitReceipts(ctx context.Context, bytes int64) error {
	return s.flushUntil(ctx, func() bool { return s.bytes <= bytes && (bytes > 0 || len(s.open)+len(s.written) == 0) })
}

// awaitFewer waits, if so many batches are unanswered, until it is half of them.
func (s *session) awaitFewer(ctx context.Context, batches int) error {
	s.mu.Lock()
	room := len(s.open) < batches
	s.mu.Unlock()
	if room {
		return nil
	}
	return s.flushUntil(ctx, func() bool { return len(s.open) <= batches/2 })
}

// flushUntil flushes and waits for a condition, which it tests under s.mu.
func (s *session) flushUntil(ctx context.Context, reached func() bool) error {
	if f, ok := s.w.(sdk.Flusher); ok {
		if err := s.failOnError(ctx, f.Flush(ctx, s.seq)); err != nil {
			return fmt.Errorf("flush: %w", err)
		}
	}
	for {
		s.mu.Lock()
		done, err := reached(), s.err
		s.mu.Unlock()
		if err != nil || done {
			return err
		}
		select {
		case <-s.changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// close ends the session; what is unanswered is aborted.
func (s *session) close(ctx context.Context) {
	abort := s.unanswered() > 0
	s.end()
	_ = sinksession.Close(grace.Detach(ctx), s.w, abort) // only the receipts matter
}
