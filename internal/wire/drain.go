package wire

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// Drain implements sdk.Drainer, for a source that has the capability.
func (s *sourceSession) Drain(ctx context.Context) error {
	m, err := s.call(ctx, func(n uint64) *twgpb.SourceCommand {
		return &twgpb.SourceCommand{Msg: &twgpb.SourceCommand_Drain{Drain: &twgpb.Drain{Request: n}}}
	})
	if err != nil {
		return err
	}
	r := m.GetDrained()
	if r == nil {
		return s.mismatch("Drain")
	}
	return errors.Join(fromError(r.Error), s.settleBatches(ctx))
}

// settleBatches waits until the host has taken the batches that an answer has overtaken.
func (s *sourceSession) settleBatches(ctx context.Context) error {
	taken, err := s.data.mark()
	if err != nil {
		return err
	}
	select {
	case <-taken:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-s.ctx.Done():
		return s.cause()
	}
}

// AwaitDrain reports whether the host has begun to drain the source, or does so within d.
// A host that does is stopping. For any other plugin it returns false at once.
func (s *Server) AwaitDrain(d time.Duration) bool {
	if !s.drains.Load() {
		return false
	}
	select {
	case <-s.draining:
		return true
	case <-time.After(d):
		return false
	}
}

func (r *sourceRun) drain(m *twgpb.Drain) error {
	s := r.server.s
	s.drainingOnce.Do(func() { close(s.draining) })
	return r.drains.do(func() {
		err := errors.New("the source declares Drains, but its Reader is no sdk.Drainer")
		if d, ok := r.reader.(sdk.Drainer); ok {
			err = d.Drain(r.ctx)
		}
		r.out.send(&twgpb.SourceEvent{Msg: &twgpb.SourceEvent_Drained{Drained: &twgpb.Drained{Request: m.GetRequest(), Error: toError(err)}}})
	})
}
