package sinkkit

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/twg-io/twg/sdk"
)

// Writer is an sdk.Writer that embeds a Shell.
type Writer interface {
	sdk.Writer
	Abort()
	Done() <-chan struct{}
}

// Sessions keeps the promise of sdk.Sink.Open that the previous session's work is
// committed or aborted. The zero value is ready for use.
type Sessions[W Writer] struct{ newest atomic.Pointer[W] }

// Open aborts the previous session, waits for its workers, and then calls open.
// Calls must not overlap; those of sdk/serve do not.
func (s *Sessions[W]) Open(ctx context.Context, open func() (W, error)) (sdk.Writer, error) {
	if err := s.End(ctx); err != nil {
		return nil, err
	}
	w, err := open()
	if err != nil {
		return nil, err
	}
	s.newest.Store(&w)
	return w, nil
}

// End aborts the newest session and waits for its workers.
func (s *Sessions[W]) End(ctx context.Context) error {
	w, ok := s.Newest()
	if !ok {
		return nil
	}
	w.Abort()
	select {
	case <-w.Done():
		return nil
	case <-ctx.Done():
		return fmt.Errorf("end the previous session: %w", ctx.Err())
	}
}

// Newest returns the session that was opened last, which may be over.
func (s *Sessions[W]) Newest() (w W, ok bool) {
	if p := s.newest.Load(); p != nil {
		return *p, true
	}
	return w, false
}
