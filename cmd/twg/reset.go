package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/host/pipeline/reset"
	"github.com/twg-io/twg/sdk"
)

type resetCmd struct {
	Stream string `help:"Streams whose topic or topic/partition matches; * stands for any text, ? for one character." placeholder:"PATTERN" required:""`
	Start  string `help:"Where to start over: earliest, latest, a position, an age (2h, 7d) or a time (yesterday, 2026-01-31, RFC 3339); days are in UTC." default:"earliest"`
	Delete bool   `help:"Also delete their old rows from the sink that gates."`
	interventionFlags

	start resetStart
}

func (c *resetCmd) Run(ctx context.Context, a *app) (err error) {
	if c.start, err = parseResetStart(c.Start, time.Now()); err != nil {
		return err
	}
	if c.Delete && c.start.At == sdk.StartTimestamp {
		return usageError("--delete would also delete the rows from before --start %s, which are not read again; leave one of them out", c.Start)
	}
	if c.Stream == "" {
		return usageError("--stream is empty; '*' stands for all streams")
	}
	c.mayBeFirst = !c.Delete
	asked := func(p *config.Pipeline, s *config.Sink) bool { return theSource(p, s) || s != nil && c.Delete }
	return c.intervene(ctx, a, asked, func(in *intervention) error { return c.reset(ctx, in) })
}

func (c *resetCmd) reset(ctx context.Context, in *intervention) error {
	store, err := resetStore(in)
	if err != nil {
		return err
	}
	steps, err := c.plan(ctx, in, store)
	if err != nil {
		return err
	}
	old, err := c.oldRows(ctx, in, steps)
	if err != nil {
		return err
	}
	describeReset(in, steps, old)
	if err := in.confirm(ctx); err != nil {
		return err
	}
	if err := old.checkAgain(ctx, in); err != nil {
		return err
	}
	if err := in.read(ctx, in.p, func(ctx context.Context) error { return reset.Apply(ctx, store, in.cfg.Owner, laneNames(in.p), steps) }); err != nil {
		return err
	}
	in.say("reset %s; twg run reads from the new beginning", groupedCount(int64(len(steps)), "stream"))
	return old.delete(ctx, in)
}

// resetStore is the store of a pipeline whose streams can be reset.
func resetStore(in *intervention) (sdk.OffsetStore, error) {
	store, ok := in.cfg.Sink.(sdk.OffsetStore)
	switch source := in.p.source; {
	case source == nil:
		return nil, errNoSource
	case !ok || !in.cfg.SinkCaps.OffsetStore:
		return nil, usageError("sink %q keeps no positions, so twg has nothing to reset; set the group's offsets with the broker's own tools", in.p.gate().Name)
	case !source.caps.Renames:
		return nil, usageError("source %s cannot read a stream anew; give the stream another name in the source's settings", source.name)
	}
	return store, nil
}

func (c *resetCmd) plan(ctx context.Context, in *intervention, store sdk.OffsetStore) (steps []reset.Step, err error) {
	offers, err := c.survey(ctx, in)
	if err != nil {
		return nil, err
	}
	for _, o := range offers {
		if at := c.start.in(o); at < o.Earliest || at > o.Latest {
			return nil, &exitError{exitUsage, in.about(in.p, fmt.Errorf("--start %d: %s reaches from %d to %d", at, o.Stream, o.Earliest, o.Latest))}
		}
	}
	c.start.describe(in, offers)
	err = in.read(ctx, in.p, func(ctx context.Context) (err error) {
		if steps, err = reset.Plan(ctx, store, offers, c.start.in); err != nil {
			return err
		}
		return c.nameLeftOut(ctx, in, store, steps)
	})
	return steps, err
}

// nameLeftOut warns of matching streams that the sink knows and the source has not offered.
func (c *resetCmd) nameLeftOut(ctx context.Context, in *intervention, store sdk.OffsetStore, steps []reset.Step) error {
	left, err := reset.LeftOut(ctx, store, steps, streamPattern(c.Stream))
	if len(left) > 0 {
		in.say("NOT reset: %s that the source has not offered (gone, rotated away, or read by a running host), such as %s. Their rows stay.", groupedCount(int64(len(left)), "stream"), left[0])
	}
	return err
}

func (c *resetCmd) survey(ctx context.Context, in *intervention) ([]reset.Offer, error) {
	ctx, cancel := in.limited(ctx)
	defer cancel()
	var store sdk.OffsetStore
	if c.start.At == sdk.StartLatest { // the backlog may lie in streams that the source must recall
		store, _ = in.cfg.Sink.(sdk.OffsetStore)
	}
	offers, err := reset.Survey(ctx, in.cfg.Source, store, in.cfg.Limits, streamPattern(c.Stream), c.start.Goal)
	if errors.Is(err, reset.ErrNoTimes) {
		return nil, &exitError{exitUsage, in.about(in.p, fmt.Errorf("--start %s: %w", c.Start, err))}
	}
	if errors.Is(err, reset.ErrNoStream) {
		err = fmt.Errorf("--stream %s: %w within %s; check the name with twg status, see that the source is allowed to read it, and stop the hosts that run this pipeline", c.Stream, err, c.ConnectTimeout)
	}
	if err != nil {
		return nil, &exitError{exitEnvironment, in.about(in.p, err)}
	}
	slices.SortFunc(offers, func(a, b reset.Offer) int { return compareStreams(a.Stream, b.Stream) })
	return offers, nil
}

func describeReset(in *intervention, steps []reset.Step, old *oldRows) {
	for _, s := range steps {
		in.say("%s/%d begins anew at position %d, as incarnation %s: repeats %s, passes over %s",
			s.Old.Topic, s.Old.Partition, s.From, s.New.Incarnation, groupedCount(s.Repeated, "position"), passedOver(s))
	}
	in.say("Repeated records reach every sink again, with new record ids.")
	old.describe(in)
	in.say("No host should run pipeline %q meanwhile.", in.p.Name)
}

func passedOver(s reset.Step) string {
	if len(offsetstore.Predecessors(s.Old)) > 0 {
		return grouped(s.PassedOver) + " not delivered since the last reset or truncation"
	}
	return grouped(s.PassedOver) + " never delivered"
}
