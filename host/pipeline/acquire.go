package pipeline

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// errNothingToStart means that all streams were dropped or reassigned meanwhile.
var errNothingToStart = errors.New("the streams were dropped or reassigned before they started")

// findNames looks up the store's names for the streams. It needs no epochs, because
// every host arrives at the same names.
func (s *starter) findNames(ctx context.Context) (err error) {
	if !s.cfg.SourceCaps.Renames {
		s.names = make([]offsetstore.Name, len(s.assigned))
		for i, a := range s.assigned {
			s.names[i].Stream = a.Stream
		}
		return nil
	}
	var lookup offsetstore.Lookup
	if s.store != nil {
		lookup = func(streams []sdk.Stream) (map[sdk.Stream]*coverage.Set, error) { return s.rawCoverage(ctx, streams) }
	}
	if s.names, err = offsetstore.Names(s.assigned, lookup); err == nil && lookup != nil {
		err = s.inheritNames(ctx, lookup)
	}
	if err != nil {
		return err
	}
	for i := range s.names {
		switch {
		case s.successors[i] != (sdk.Stream{}):
			s.names[i] = offsetstore.Name{Stream: s.successors[i]}
		case lookup == nil && s.keys[i] != s.assigned[i].Stream: // the assignment's name is out of date
			s.names[i].Stream = s.keys[i]
		}
	}
	return nil
}

// acquire takes the streams' epochs before it reads their coverage, so that a
// previous owner's writes cannot land afterwards.
func (s *starter) acquire(ctx context.Context) error {
	s.covered = make([]*coverage.Set, len(s.assigned))
	if s.store == nil {
		if s.cfg.storeManaged() {
			return sdk.Errorf(sdk.KindFatal, "start streams", "no server keeps the source's position, and the sink has no offset store; choose a sink that has one")
		}
		return nil
	}
	if s.cfg.SinkCaps.Fencing {
		if err := s.acquireEpochs(ctx); err != nil {
			return err
		}
	}
	return s.readCoverage(ctx)
}

// acquireEpochs skips epochs that an earlier attempt acquired: a host that has taken
// a stream since must not be fenced without a proof of ownership.
func (s *starter) acquireEpochs(ctx context.Context) error {
	var streams []sdk.Stream
	owners := map[sdk.Stream]*stream{}
	want := func(name sdk.Stream, st *stream) {
		if _, ok := s.epochs[name]; !ok && owners[name] == nil {
			streams, owners[name] = append(streams, name), st
		}
	}
	for i, st := range s.streams {
		want(s.names[i].Stream, st)
		for _, name := range s.names[i].Alias {
			want(name, st)
		}
	}
	if len(streams) == 0 {
		return nil
	}
	if err := s.checkNotTakenOver(ctx, streams); err != nil {
		return err
	}
	for _, k := range streams {
		s.owner.acquired.forget(k) // if Acquire fails, the latest epoch is unknown
	}
	got, err := s.store.Acquire(ctx, s.cfg.Owner, streams)
	if err != nil {
		return fmt.Errorf("acquire epochs: %w", err)
	}
	for _, a := range got {
		if st := owners[a.Stream]; st != nil && !a.Epoch.IsZero() {
			s.epochs[a.Stream] = a.Epoch
			s.owner.acquired.put(a.Stream, a.Epoch)
			s.notePrevious(st, a.Previous)
			delete(owners, a.Stream)
		}
	}
	for k := range owners {
		return sdk.Errorf(sdk.KindRetryable, "acquire epochs", "the store gave none for %s", k)
	}
	return nil
}

// readCoverage reads the coverage and cursors of all streams.
func (s *starter) readCoverage(ctx context.Context) error {
	streams := make([]sdk.Stream, len(s.names))
	for i, n := range s.names {
		streams[i] = n.Stream
	}
	sets, err := s.rawCoverage(ctx, streams)
	if err != nil {
		return err
	}
	for i := range s.covered {
		if s.covered[i] = sets[streams[i]]; s.covered[i] == nil {
			s.covered[i] = &coverage.Set{}
		}
		st, name, hole := s.streams[i], streams[i], s.covered[i].FirstHole()
		s.box.post(func() {
			// Coverage under a different name cannot serve as proof, because the
			// source does not know that name before Start.
			if st.key == name {
				s.holes[st] = hole
			}
		})
	}
	for _, n := range s.names {
		streams = append(streams, offsetstore.Predecessors(n.Stream)...)
	}
	cursors, err := s.store.Cursors(ctx, streams)
	if err != nil {
		return fmt.Errorf("read cursors: %w", err)
	}
	s.cursors = map[sdk.Stream]sdk.Cursor{}
	for _, c := range cursors {
		s.cursors[c.Stream] = c
	}
	return nil
}

func (s *starter) notePrevious(st *stream, owner string) {
	if owner != "" && owner != s.cfg.Owner {
		s.box.post(func() { st.owners = append(st.owners, owner) })
	}
}
