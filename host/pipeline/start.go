package pipeline

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// starter takes streams from Assigned to Start, off the loop; try lists the steps.
// After a failure it starts over, but keeps its epochs unless they were fenced.
type starter struct {
	*env
	owner *assignments
	src   *source

	// The streams, and what refresh has copied from each on the loop.
	streams    []*stream
	assigned   []sdk.Assignment
	ownCommits []int64
	gaps       []*sdk.Gap
	keys       []sdk.Stream
	successors []sdk.Stream
	strays     []uint64

	// proving is set after a fence: before acquiring again, the source must show
	// that it still owns the streams by committing proofs.
	proving bool
	proofs  []proof
	fences  []time.Time

	// What the steps have found out.
	names   []offsetstore.Name
	epochs  map[sdk.Stream]sdk.Epoch // by the store's name; shared after a split, so used only in turn
	covered []*coverage.Set
	holes   map[*stream]int64 // the first hole in each stream's coverage
	cursors map[sdk.Stream]sdk.Cursor
	plan    []offsetstore.Decision
}

// start starts a group of streams together.
func (a *assignments) start(src *source, streams []*stream, prove bool) {
	s := &starter{env: a.env, owner: a, src: src, streams: streams, proving: prove, epochs: map[sdk.Stream]sdk.Epoch{}, holes: map[*stream]int64{}}
	s.launch()
}

func (s *starter) launch() {
	for _, st := range s.streams {
		st.starter = s
	}
	s.wg.Go(func() { s.run(s.src.life) })
}

func (s *starter) run(ctx context.Context) {
	select {
	case <-s.src.opened:
	case <-ctx.Done():
		return
	}
	var failure error
	for fails := 0; ctx.Err() == nil; fails++ {
		if (fails > 0 || s.proving) && !pause(ctx, s.cfg.sinkBackoff().Delay(fails+1)) {
			return
		}
		if !s.refresh(ctx) {
			return
		}
		if failure != nil { // only now, since a halt may have been its cause
			s.log.Warn("start failed; trying again", "stream", s.streams[0].key.String(), "streams", len(s.streams), "error", failure)
		}
		err := s.try(ctx)
		s.box.post(func() { s.noteAttempt(err) })
		if ctx.Err() != nil || s.endsWith(err, fails) {
			return
		}
		failure = err
	}
}

// endsWith acts on an attempt's result, and reports whether s is done.
func (s *starter) endsWith(err error, retries int) bool {
	switch unresolved := s.partlyUnresolved(err); {
	case err == nil || errors.Is(err, errNothingToStart):
	case sdk.KindOf(err) == sdk.KindFatal:
		s.box.post(func() { s.halt(err) })
	case disowned(err):
		s.box.post(func() { s.splitByStream(err) })
	case unresolved != nil:
		s.box.post(func() { splitBy(s, func(st *stream) bool { return unresolved[st.assignment.Stream] }) })
	case fromSource(err) && retries >= retriesTogether && s.spansTopics():
		s.box.post(func() { splitBy(s, func(st *stream) string { return st.key.Topic }) })
	default:
		return false
	}
	return true
}

func (s *starter) try(ctx context.Context) error {
	dropErr := s.dropStrays(ctx)
	err := s.proveOwnership(ctx)
	if err == nil {
		err = s.inTurn(ctx, s.acquireAndBegin)
	}
	if dropErr != nil && disowned(err) && len(s.streams) == 1 { // a stray run may be all that the source objects to
		return sdk.Errorf(sdk.KindRetryable, "drop earlier runs", "%w", dropErr)
	}
	return err
}

// inTurn runs f while no other starter is active.
func (s *starter) inTurn(ctx context.Context, f func(context.Context) error) error {
	select {
	case s.owner.starting <- struct{}{}:
		defer func() { <-s.owner.starting }()
		return f(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// acquireAndBegin rechecks its streams first. A stale starter would otherwise fence
// or replace a newer run in this same process.
func (s *starter) acquireAndBegin(ctx context.Context) error {
	if !s.refresh(ctx) {
		return errNothingToStart
	}
	if err := s.findNames(ctx); err != nil {
		return err
	}
	if err := s.acquire(ctx); err != nil {
		return err
	}
	if err := s.decide(ctx); err != nil {
		return err
	}
	if err := s.recordSkipped(ctx); err != nil {
		return err
	}
	if err := s.raiseFloors(ctx); err != nil {
		return err
	}
	return s.begin(ctx)
}

// noteAttempt records, on the loop, how an attempt went.
func (s *starter) noteAttempt(err error) {
	for _, st := range s.streams {
		if !s.owns(st) {
			continue
		}
		if st.startErr = err; err == nil {
			st.idle, st.strays = time.Time{}, nil // Start has replaced any earlier run
		}
	}
}

// refresh copies the streams' state from the loop, leaves out those that were
// dropped or reassigned, and reports whether any remain.
func (s *starter) refresh(ctx context.Context) bool {
	reply := make(chan struct{})
	s.box.post(func() {
		s.streams = slices.DeleteFunc(slices.Clone(s.streams), func(st *stream) bool { return !s.owns(st) })
		s.assigned, s.ownCommits, s.gaps, s.proofs, s.keys, s.successors, s.strays = nil, nil, nil, nil, nil, nil, nil
		for _, st := range s.streams {
			s.assigned, s.ownCommits, s.gaps = append(s.assigned, st.assignment), append(s.ownCommits, st.ownCommit()), append(s.gaps, st.gap)
			s.keys, s.successors, s.strays = append(s.keys, st.key), append(s.successors, st.successor), append(s.strays, st.strays...)
			if c, ok := s.proof(st); ok {
				s.proofs = append(s.proofs, proof{c, st.sent.ForRun(c.Run()), st.assignment.Tenure})
			}
		}
		close(reply)
	})
	select {
	case <-reply:
		return len(s.streams) > 0
	case <-ctx.Done():
		return false
	}
}

// owns reports, on the loop, whether s is still responsible for starting st.
func (s *starter) owns(st *stream) bool {
	return s.owner.isCurrent(st) && st.starter == s && !s.stopping()
}
