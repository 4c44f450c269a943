package pipeline

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// begin registers the runs with the gate and tells the source to start.
func (s *starter) begin(ctx context.Context) error {
	reply := make(chan registered, 1)
	s.box.post(func() { reply <- s.register() })
	var b registered
	select {
	case b = <-reply:
	case <-ctx.Done():
		return ctx.Err()
	}
	if len(b.starts) == 0 {
		return nil
	}
	faultpoint.Hit("start")
	err := s.commitFirst(ctx, b.first)
	if err == nil {
		err = s.startRuns(ctx, b.starts)
	}
	if err != nil {
		s.box.post(func() { s.unregister() })
		return fmt.Errorf("start streams: %w", sourceError{err})
	}
	s.noteBegun()
	return nil
}

// noteBegun leaves out streams without a group, of which there can be ever more.
func (s *starter) noteBegun() {
	if s.cfg.storeManaged() {
		return
	}
	for _, n := range s.names {
		s.owner.begun[n.Stream] = true
	}
}

// startRuns tells the source, which starts all runs or none. If it has lost some
// streams, the rest are started one by one under their existing epochs, because
// acquiring again would fence the new owner a second time.
func (s *starter) startRuns(ctx context.Context, starts []sdk.Start) error {
	err := s.src.reader.Start(ctx, starts)
	if sdk.KindOf(err) != sdk.KindFenced || len(starts) == 1 {
		return err
	}
	for _, st := range starts {
		err := s.src.reader.Start(ctx, []sdk.Start{st})
		if err != nil && sdk.KindOf(err) != sdk.KindFenced {
			return err
		}
		if err != nil {
			s.box.post(func() { s.owner.giveUpRun(st.Run, err) })
		}
	}
	return nil
}

// registered lists the runs to start and the positions to commit beforehand.
type registered struct {
	starts []sdk.Start
	first  []request
}

// commitFirst records start positions at the source's server if the sink cannot.
func (s *starter) commitFirst(ctx context.Context, first []request) error {
	if len(first) == 0 {
		return nil
	}
	for _, err := range s.owner.commits.commit(ctx, s.src.reader, first) {
		if err != nil {
			return fmt.Errorf("commit the start position: %w", err)
		}
	}
	s.box.post(func() { _ = s.owner.commits.noteCommitted(first, nil) }) // it fails only if given errors
	return nil
}

// register begins a run for each stream, on the loop.
func (s *starter) register() registered {
	var r registered
	for i, st := range s.streams {
		if !s.owns(st) {
			continue
		}
		s.raiseAlarms(i, st)
		name := s.names[i].Stream
		c, err := s.owner.beginRun(st, name, s.plan[i].Position, s.epochs[name])
		if err != nil {
			s.halt(err)
			return registered{}
		}
		r.starts = append(r.starts, s.startOf(i, st))
		if s.plan[i].CommitFirst {
			r.first = append(r.first, request{c, st.assignment.Tenure})
		}
	}
	return r
}

func (s *starter) raiseAlarms(i int, st *stream) {
	if a := s.plan[i].Alarm; a != "" {
		s.alarm(a)
	}
	if w := s.plan[i].Warning; w != "" {
		s.log.Warn(w)
	}
	switch g := st.gap; {
	case g == nil:
	case g.Cause == sdk.GapBegunAnew && st.successor != (sdk.Stream{}):
		s.log.Info(g.Reason+"; it is read from its beginning as a new stream", "stream", s.names[i].String())
	case st.successor != (sdk.Stream{}):
		s.alarm(fmt.Sprintf("the log of %s was cut (%s), and was read up to %d; what it has from %d on is read as %s", st.key, g.Reason, g.Wanted, s.plan[i].Position, s.names[i].Stream))
	default:
		s.alarm(fmt.Sprintf("positions [%d,%d) of %s are gone at the source (%s); going on after them", g.Wanted, g.Available, st.key, g.Reason))
	}
	st.gap = nil
}

func (s *starter) startOf(i int, st *stream) sdk.Start {
	d := s.plan[i]
	out := sdk.Start{Stream: s.assigned[i].Stream, Run: st.run, Epoch: st.epoch, Position: d.Position}
	if st.key != out.Stream {
		out.KnownAs = st.key
	}
	out.Cursor = offsetstore.CursorOf(st.key, d.Position, s.covered[i], d.Void, s.cursors)
	return out
}

// unregister undoes register, on the loop: the next try uses new runs.
func (s *starter) unregister() {
	for i, st := range s.streams {
		if !s.owns(st) {
			continue
		}
		s.owner.endRuns(st)
		st.starter = s
		if s.successors[i] != (sdk.Stream{}) {
			st.gap, st.successor = s.gaps[i], s.successors[i]
		}
	}
}
