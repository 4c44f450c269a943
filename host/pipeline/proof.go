package pipeline

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/sdk"
)

// proof is a choice of positions by which to show that the source owns a stream.
type proof struct {
	known, sent ackgate.Committable
	tenure      uint64
}

// choose prefers a commit that was not answered, which the server may have stored, so as
// not to set it back. But it must not lead a sink that has lost records since.
func (s *starter) choose(ctx context.Context, p proof) (ackgate.Committable, error) {
	name := p.known.Stream()
	if p.sent.Stream() != name || p.sent.Next() <= p.known.Next() {
		return p.known, nil
	}
	if s.store == nil {
		return p.sent, nil
	}
	sets, err := s.rawCoverage(ctx, []sdk.Stream{name})
	if err != nil || sets[name] == nil || sets[name].FirstHole() < p.sent.Next() {
		return p.known, err
	}
	return p.sent, nil
}

// proof returns, on the loop, a position that is safe to commit as proof of
// ownership: the last one committed or, before the first run, the first hole in
// the sink's coverage.
func (s *starter) proof(st *stream) (ackgate.Committable, bool) {
	switch hole := s.holes[st]; {
	case !s.proving:
		return ackgate.Committable{}, false
	case st.hasProof:
		return st.proof.ForRun(s.owner.newRun()), true
	case hole == 0 || s.cfg.storeManaged():
		return ackgate.Committable{}, false
	default:
		run := s.owner.newRun()
		c, err := s.owner.gate.Start(run, st.key, hole, st.committed(), s.cfg.granularity(st.key))
		s.owner.gate.Forget(run)
		return c, err == nil
	}
}

// proveOwnership commits the proofs, which a server accepts only from the owner.
func (s *starter) proveOwnership(ctx context.Context) error {
	if len(s.proofs) == 0 {
		return nil
	}
	proofs := make([]request, len(s.proofs))
	for i, p := range s.proofs {
		c, err := s.choose(ctx, p)
		if err != nil {
			return err
		}
		proofs[i] = request{c, p.tenure}
	}
	for _, err := range s.owner.commits.commit(ctx, s.src.reader, proofs) {
		if err != nil {
			return fmt.Errorf("prove that the source still owns its streams: %w", sourceError{err})
		}
	}
	s.box.post(func() {
		for _, c := range proofs {
			s.owner.noteCommit(c.Committable)
		}
	})
	return nil
}

// checkNotTakenOver makes sure, when no server assigns the streams, that no other
// host has acquired ours. A reopened source, perhaps after this host was suspended,
// must not take them back: the host that was started later wins. Streams that
// are new to this host are acquired unchecked, so both hosts may halt. Probing the running
// ones instead would take a store that has just fallen back for a takeover.
func (s *starter) checkNotTakenOver(ctx context.Context, streams []sdk.Stream) error {
	if !s.cfg.storeManaged() {
		return nil
	}
	var probes []sdk.CoverageRecord // empty records under our old epochs
	for _, k := range streams {
		if e, ok := s.owner.acquired.get(k); ok {
			probes = append(probes, sdk.CoverageRecord{Stream: k, Epoch: e})
		}
	}
	if len(probes) == 0 {
		return nil
	}
	err := s.store.Record(ctx, sdk.LaneRaw, probes)
	switch {
	case err == nil:
		return nil
	case sdk.KindOf(err) == sdk.KindFenced:
		return sdk.Errorf(sdk.KindFatal, "acquire epochs", "%w", s.takenOver(probes[0].Stream, err.Error()))
	}
	return fmt.Errorf("check that this host still owns the streams: %w", err)
}
