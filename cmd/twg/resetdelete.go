package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/pipeline/reset"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// oldRows is what reset --delete deletes. Without the flag it is nil.
type oldRows struct {
	*inquiry
	streams []sdk.Stream
	began   *standing
	prunes  []sdk.Prune // as began.streams
	rows    int64
	kept    int64 // positions that the store cannot delete
}

func (c *resetCmd) oldRows(ctx context.Context, in *intervention, steps []reset.Step) (*oldRows, error) {
	if !c.Delete {
		return nil, nil
	}
	store, ok := in.cfg.Sink.(sdk.RecoveryStore)
	if !ok || !hasStore(in.p) {
		return nil, usageError("sink %q cannot delete rows; leave --delete out", in.p.gate().Name)
	}
	q, err := in.startInquiry(ctx, in.p, store)
	if err != nil {
		return nil, err
	}
	old := &oldRows{inquiry: q, streams: reset.Earlier(steps)}
	if old.began, err = old.check(ctx); err != nil {
		return nil, err
	}
	if err := old.plan(ctx); err != nil {
		return nil, in.about(in.p, err)
	}
	return old, nil
}

// check asks the secondaries what they really hold, and then the store. It fails if one lacks any of the rows.
func (o *oldRows) check(ctx context.Context) (s *standing, _ error) {
	if err := o.ask(ctx, func(sink string, err error) error {
		return fmt.Errorf("nothing was reset, since secondary sink %q does not say what it holds: %w; make sure it is reachable, or leave --delete out", sink, err)
	}); err != nil {
		return nil, err
	}
	if err := o.f.read(ctx, o.p, func(ctx context.Context) (err error) {
		s, err = readStanding(ctx, o.view, laneNames(o.p), func(s sdk.Stream) bool { return slices.Contains(o.streams, s) })
		return err
	}); err != nil {
		return nil, err
	}
	if err := secondariesComplete(s); err != nil {
		return nil, o.f.about(o.p, err)
	}
	return s, nil
}

// checkAgain follows a question, which may have waited for hours.
func (o *oldRows) checkAgain(ctx context.Context, in *intervention) (err error) {
	if o != nil && !in.yes {
		_, err = o.check(ctx)
	}
	return err
}

func (o *oldRows) plan(ctx context.Context) error {
	s := o.began
	for i, stream := range s.streams {
		o.prunes = append(o.prunes, sdk.Prune{Stream: stream, Below: s.raw[i].FirstHole()})
	}
	would, err := o.store.Prune(ctx, o.prunes, true)
	for _, p := range would {
		o.rows += p.Rows
		o.kept += positions(s.raw[s.index[p.Stream]].HeldWithin(coverage.Interval{From: p.RawFloor, Next: sdk.MaxPosition}))
	}
	return err
}

func secondariesComplete(s *standing) error {
	for _, lane := range s.lanes {
		for _, l := range lane.streams {
			if n := positions(l.missing); n > 0 {
				return fmt.Errorf("nothing was reset: secondary sink %q still lacks %s of %s; run twg recover --sink %s --orphans first, or leave --delete out",
					lane.name, groupedCount(n, "position"), l.stream, lane.name)
			}
		}
	}
	return nil
}

func (o *oldRows) describe(in *intervention) {
	if o == nil {
		in.say("Nothing is deleted: the old rows stay, under the old incarnation.")
		return
	}
	in.say("DELETES %s of the streams that are reset from sink %q for good, including those below the new beginning and those that the source no longer has. No other sink loses a row.", groupedCount(o.rows, "row"), in.p.gate().Name)
	if o.kept > 0 {
		in.say("The old rows of %s stay: they lie behind a hole, or in or after a file with rows of other streams.", groupedCount(o.kept, "position"))
	}
}

func (o *oldRows) delete(ctx context.Context, in *intervention) error {
	if o == nil {
		return nil
	}
	return pruneWatch{o.inquiry, o.began, o.prunes}.during(ctx, func(ctx context.Context) error { return o.prune(ctx, in) })
}

func (o *oldRows) prune(ctx context.Context, in *intervention) error {
	done, err := o.store.Prune(ctx, o.prunes, false)
	if err != nil {
		return in.about(in.p, fmt.Errorf("delete the old rows: %w; run the same command again before twg run", err))
	}
	var rows int64
	for _, p := range done {
		rows += p.Rows
	}
	in.say("deleted %s", groupedCount(rows, "row"))
	return nil
}
