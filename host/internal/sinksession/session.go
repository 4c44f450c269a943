package sinksession

import (
	"context"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// CloseTimeout bounds an orderly close.
const CloseTimeout = 5 * time.Second

// Session ties together the goroutines that serve one open sink. It is safe for
// concurrent use.
type Session struct {
	stop   <-chan struct{}
	once   sync.Once
	failed chan struct{}
	err    error // set before failed is closed
}

// New returns a session that ends when it fails or when stop, which may be nil,
// is closed.
func New(stop <-chan struct{}) *Session {
	return &Session{stop: stop, failed: make(chan struct{})}
}

// Fail ends the session. Only the first call counts.
func (s *Session) Fail(err error) {
	s.once.Do(func() {
		s.err = err
		close(s.failed)
	})
}

// Failed is closed by Fail.
func (s *Session) Failed() <-chan struct{} { return s.failed }

// Serve runs the tasks until the session or ctx ends, and returns the cause. It
// calls closeWriter before it cancels them, so that a stop does not abort a write
// in progress.
func (s *Session) Serve(ctx context.Context, closeWriter func(cause error), tasks ...func(context.Context)) error {
	life, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	for _, task := range tasks {
		wg.Go(func() { task(life) })
	}
	cause := s.awaitEnd(ctx)
	closeWriter(cause)
	cancel()
	wg.Wait()
	return cause
}

func (s *Session) awaitEnd(ctx context.Context) error {
	select {
	case <-s.failed:
		return s.err
	case <-s.stop:
		return ErrStopped
	case <-ctx.Done():
		return ctx.Err()
	}
}

// WriteAll writes the batches that pop returns, in order, and waits for wake
// whenever pop returns nil. A failed write fails the session.
func (s *Session) WriteAll(ctx context.Context, wake <-chan struct{}, pop func() *sdk.Batch, write func(*sdk.Batch) error) {
	for {
		for b := pop(); b != nil; b = pop() {
			if err := write(b); err != nil {
				s.Fail(err)
				return
			}
		}
		if !s.Wait(ctx, wake) {
			return
		}
	}
}

// Wait waits for wake. It returns false if the session or ctx ends first.
func (s *Session) Wait(ctx context.Context, wake <-chan struct{}) bool {
	select {
	case <-wake:
		return true
	case <-s.failed:
	case <-s.stop:
	case <-ctx.Done():
	}
	return false
}

// Close gives w CloseTimeout to finish its work, or no time at all if abort is set.
func Close(ctx context.Context, w sdk.Writer, abort bool) error {
	ctx, cancel := context.WithTimeout(ctx, CloseTimeout)
	defer cancel()
	if abort {
		cancel()
	}
	return w.Close(ctx)
}
