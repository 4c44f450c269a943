package pipeline

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// decide chooses the start positions, resolving symbolic ones in a single request.
func (s *starter) decide(ctx context.Context) error {
	if err := s.findLatecomers(ctx); err != nil {
		return err
	}
	s.plan = make([]offsetstore.Decision, len(s.assigned))
	var queries []sdk.Query
	var asked []int
	used, err := s.usedPositions(ctx)
	if err != nil {
		return err
	}
	for i := range s.assigned {
		if s.cfg.deliversOnce() && s.covered[i] != nil {
			s.plan[i] = offsetstore.AfterAll(s.names[i].Stream, s.covered[i], used[s.names[i].Stream])
			continue
		}
		s.plan[i] = s.decideOne(i)
		if s.plan[i].Resolve != nil {
			queries, asked = append(queries, *s.plan[i].Resolve), append(asked, i)
		}
	}
	if len(queries) == 0 {
		return nil
	}
	positions, err := s.resolve(ctx, queries)
	if err != nil {
		return fmt.Errorf("resolve start positions: %w", err)
	}
	s.lowerToSecondaries(ctx, asked, positions)
	for _, i := range asked {
		s.plan[i] = s.plan[i].Resolved(positions[s.assigned[i].Stream])
	}
	return nil
}

func (s *starter) decideOne(i int) offsetstore.Decision {
	if s.successors[i] != (sdk.Stream{}) {
		return offsetstore.AtCut(s.assigned[i], *s.gaps[i], s.covered[i])
	}
	own := s.ownCommits[i]
	if offsetstore.Succeeds(s.names[i].Stream, s.keys[i]) { // another host has passed a cut meanwhile
		own = sdk.NoPosition
	}
	d := offsetstore.Decide(s.assigned[i], s.names[i].Stream, own, s.covered[i])
	if offsetstore.Succeeds(s.keys[i], s.names[i].Stream) {
		d.Alarm = offsetstore.ForgottenName(s.keys[i], s.names[i].Stream)
	}
	if d.Seeks() && (s.cfg.IgnoreSeeks || s.owner.begun[s.names[i].Stream]) { // a group with members cannot be reset
		return d.WithoutSeek()
	}
	d.Lasting = s.cfg.SourceCaps.KeepsStart && d.Resolve != nil && d.Resolve.At == sdk.StartEarliest
	return d
}

// recordSkipped makes the skipped positions durable before Start. Otherwise a crash
// could lead to a later start position and lose the records in between.
func (s *starter) recordSkipped(ctx context.Context) error {
	var recs []sdk.CoverageRecord
	add := func(name sdk.Stream, voids ...coverage.Void) {
		if len(voids) > 0 {
			recs = append(recs, sdk.CoverageRecord{Stream: name, Epoch: s.epochs[name], Void: voids})
		}
	}
	for i, n := range s.names {
		add(n.Stream, s.voids(i)...)
		for _, name := range n.Alias {
			add(name, offsetstore.AliasVoid())
		}
	}
	if len(recs) == 0 || s.store == nil {
		return nil
	}
	if err := s.store.Record(ctx, sdk.LaneRaw, recs); err != nil {
		if sdk.KindOf(err) == sdk.KindFenced {
			return s.fencedAtStart(err)
		}
		return fmt.Errorf("record what the start skips: %w", err)
	}
	return nil
}

// voids returns what stream i skips. A tolerated gap moves its start past the gap.
func (s *starter) voids(i int) []coverage.Void {
	voids := s.plan[i].Lost
	if !s.plan[i].Void.Empty() {
		voids = append(voids, s.plan[i].Void)
	}
	g := s.gaps[i]
	if g == nil || s.passesCut(i) || g.Available <= s.plan[i].Position {
		return voids
	}
	if s.covered[i] == nil {
		s.plan[i].Position, s.plan[i].CommitFirst = g.Available, true
		return nil
	}
	voids = append(voids, offsetstore.GapVoids(s.covered[i], s.plan[i].Position, g.Available)...)
	after := s.covered[i].Clone()
	for _, v := range voids {
		after.AddVoid(v)
	}
	s.plan[i].Position = after.FirstHole()
	return voids
}

// passesCut reports whether stream i goes on as a successor. The gap that its predecessor
// met says nothing of what the successor's log has.
func (s *starter) passesCut(i int) bool {
	return s.successors[i] != (sdk.Stream{}) || offsetstore.Succeeds(s.names[i].Stream, s.keys[i])
}

// raiseFloors moves the lanes' live floors up to the start positions, which leaves
// everything that raw already holds to recovery.
func (s *starter) raiseFloors(ctx context.Context) error {
	for k, name := range s.owner.lanes.laneNames() {
		recs := make([]sdk.CoverageRecord, len(s.names))
		for i, n := range s.names {
			recs[i] = sdk.CoverageRecord{Stream: n.Stream, Epoch: s.epochs[n.Stream], LiveFloor: s.plan[i].Position}
		}
		if recs = s.owner.lanes.letGo(k, recs); len(recs) == 0 {
			continue
		}
		if err := s.store.Record(ctx, name, recs); err != nil {
			if sdk.KindOf(err) == sdk.KindFenced {
				return s.fencedAtStart(err)
			}
			return fmt.Errorf("raise the live floor of lane %s: %w", name, err)
		}
	}
	return nil
}
