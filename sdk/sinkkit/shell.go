package sinkkit

import (
	"context"
	"errors"
	"sync"

	"github.com/twg-io/twg/sdk"
)

var (
	// ErrAborted is the error of a session that was given up without a fault.
	ErrAborted = errors.New("the session was aborted")
	// ErrClosed is what Write returns after Close.
	ErrClosed = errors.New("write after the session's end")
)

// Shell owns a session's goroutines and sees to it that the session ends once, with
// no receipt after its end. After Run, any goroutine may use it.
type Shell struct {
	ses     sdk.Session
	release func()
	stop    context.CancelFunc
	done    chan struct{}

	mu   sync.Mutex // held during a Report, so that none outlasts the end
	over bool
	err  error
}

// NewShell wraps a session. The first Fail, End or Abort calls release, which drops
// what is not durable and wakes a Write that waits.
func NewShell(ses sdk.Session, release func()) *Shell {
	return &Shell{ses: ses, release: release, done: make(chan struct{})}
}

// Session is the session that s wraps. Report and fail through s, not through it.
func (s *Shell) Session() sdk.Session { return s.ses }

// Run starts the session's goroutines. Call it once, before Open returns. A worker's
// error fails the session, and that ends the context of the others.
func (s *Shell) Run(workers ...func(context.Context) error) {
	ctx, stop := context.WithCancel(context.Background())
	s.stop = stop
	var wg sync.WaitGroup
	for _, work := range workers {
		wg.Go(func() {
			if err := work(ctx); err != nil {
				s.Fail(err)
			}
		})
	}
	go func() {
		wg.Wait()
		close(s.done)
	}()
}

// Report answers spans of the batch seq, unless the session is over.
func (s *Shell) Report(seq uint64, outcomes []sdk.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.over {
		s.ses.Report(sdk.Receipt{Session: s.ses.ID, Seq: seq, Outcomes: outcomes})
	}
}

// Fail ends the session and tells the host why.
func (s *Shell) Fail(err error) {
	if s.end(err) {
		s.ses.Fail(err)
	}
}

// End ends the session without telling the host, for a Write that returns err.
func (s *Shell) End(err error) { s.end(err) }

// Abort gives the session up. Its workers may still be busy until Done.
func (s *Shell) Abort() { s.end(ErrAborted) }

// end reports whether the session was live until now.
func (s *Shell) end(err error) bool {
	s.mu.Lock()
	live := !s.over
	if live {
		s.over, s.err = true, err
	}
	s.mu.Unlock()
	s.stop()
	if live && err != nil {
		s.release()
	}
	return live
}

// Finish is the end of Writer.Close. It waits for the workers, which must have been
// told to complete their work, and aborts if ctx ends first.
func (s *Shell) Finish(ctx context.Context) error {
	select {
	case <-s.done:
		s.end(nil)
		return s.Err()
	case <-ctx.Done():
		s.Abort()
		return ctx.Err()
	}
}

// Done is closed when all workers have returned.
func (s *Shell) Done() <-chan struct{} { return s.done }

// Err is why the session ended. It is nil while it lives, and after a good end.
func (s *Shell) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// Over reports whether the session has ended, in whatever way.
func (s *Shell) Over() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.over
}
