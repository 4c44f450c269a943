package pipeline

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twg-io/twg/host/ackgate"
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

	// proving is set after a fence: before acquiring again, the source must show
	// that it still owns the streams by committing proofs.
	proving bool
	proofs  []ackgate.Committable
	fences  []time.Time

	// What the steps have found out.
	names   []offsetstore.Name
	epochs  map[sdk.Stream]sdk.Epoch // by the store's name
	covered []*coverage.Set
	holes   map[*stream]int64 // the first hole in each stream's coverage
	cursors map[sdk.Stream]sdk.Cursor
	plan    []offsetstore.Decision
}

// start starts a group of streams together.
func (a *assignments) start(src *source, streams []*stream, prove bool) {
	s := &starter{env: a.env, owner: a, src: src, streams: streams, proving: prove, epochs: map[sdk.Stream]sdk.Epoch{}, holes: map[*stream]int64{}}
	for _, st := range streams {
		st.starter = s
	}
	a.wg.Go(func() { s.run(src.life, prove) })
}

func (s *starter) run(ctx context.Context, delayed bool) {
	select {
	case <-s.src.opened:
	case <-ctx.Done():
		return
	}
	var failure error
	for fails := 0; ctx.Err() == nil; fails++ {
		if (fails > 0 || delayed) && !pause(ctx, s.cfg.sinkBackoff().Delay(fails+1)) {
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
		if err == nil || ctx.Err() != nil || errors.Is(err, errNothingToStart) {
			return
		}
		switch sdk.KindOf(err) {
		case sdk.KindFatal:
			s.box.post(func() { s.halt(err) })
			return
		case sdk.KindFenced: // the source no longer has them all
			s.box.post(func() { s.split(err) })
			return
		}
		failure = err
	}
}

func (s *starter) try(ctx context.Context) error {
	if err := s.proveOwnership(ctx); err != nil {
		return err
	}
	// Starters take turns and then recheck their streams. A stale one would
	// otherwise fence or replace a newer run in this same process.
	select {
	case s.owner.starting <- struct{}{}:
		defer func() { <-s.owner.starting }()
	case <-ctx.Done():
		return ctx.Err()
	}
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
			st.idle = time.Time{}
		}
	}
}

// refresh copies the streams' state from the loop, leaves out those that were
// dropped or reassigned, and reports whether any remain.
func (s *starter) refresh(ctx context.Context) bool {
	reply := make(chan struct{})
	s.box.post(func() {
		s.streams = slices.DeleteFunc(slices.Clone(s.streams), func(st *stream) bool { return !s.owns(st) })
		s.assigned, s.ownCommits, s.gaps, s.proofs, s.keys, s.successors = nil, nil, nil, nil, nil, nil
		for _, st := range s.streams {
			s.assigned, s.ownCommits, s.gaps = append(s.assigned, st.assignment), append(s.ownCommits, st.ownCommit()), append(s.gaps, st.gap)
			s.keys, s.successors = append(s.keys, st.key), append(s.successors, st.successor)
			if c, ok := s.proof(st); ok {
				s.proofs = append(s.proofs, c)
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

// split, on the loop, finds out which streams the source no longer has: each
// is tried alone, and one that fails alone is given up until it is assigned
// again.
func (s *starter) split(err error) {
	for _, st := range s.streams {
		switch {
		case !s.owns(st):
		case len(s.streams) == 1:
			s.owner.giveUp(st, err)
		default:
			s.owner.start(s.src, []*stream{st}, s.proving)
		}
	}
}
