package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"

	"github.com/twg-io/twg/host/pipeline/skip"
	"github.com/twg-io/twg/sdk"
)

type skipCmd struct {
	Stream      string `help:"The record's stream, as the halt names it." placeholder:"TOPIC/PARTITION"`
	Incarnation string `help:"The stream's incarnation, if several have this name." placeholder:"ID"`
	Position    *int64 `help:"The record's position." placeholder:"POSITION"`
	Dir         string `help:"Directory in which the record is saved." default:"twg-skipped"`
	Resend      string `help:"Send a record that was saved to the sink again." placeholder:"SAVED"`
	interventionFlags
}

var topicAndPartition = regexp.MustCompile(`/[0-9]+$`)

func (c *skipCmd) Run(ctx context.Context, a *app) error {
	switch {
	case c.Resend != "" && (c.Stream != "" || c.Position != nil || c.Incarnation != ""):
		return usageError("--resend takes stream and position from the saved record; leave the other flags out")
	case c.Resend != "":
		return c.resend(ctx, a)
	case c.Position == nil || !topicAndPartition.MatchString(c.Stream):
		return usageError("name the record as the halt does: --stream TOPIC/PARTITION --position POSITION")
	case *c.Position < 0 || *c.Position >= sdk.MaxPosition:
		return usageError("--position %d: a position must be between 0 and %d", *c.Position, sdk.MaxPosition-1)
	}
	c.mayBeFirst = true
	return c.intervene(ctx, a, theSource, func(in *intervention) error { return c.skip(ctx, in) })
}

func (c *skipCmd) skip(ctx context.Context, in *intervention) error {
	if err := canSkip(in.p); err != nil {
		return err
	}
	record := fmt.Sprintf("position %d of %s", *c.Position, c.Stream)
	in.say("The record at %s will be saved in %s and left out of every sink.", record, c.Dir)
	in.say("Records before it are delivered first. No host should run pipeline %q meanwhile.", in.p.Name)
	if err := in.confirm(ctx); err != nil {
		return err
	}
	path, err := skip.Skip(ctx, in.cfg, skip.Request{Stream: c.Stream, Incarnation: c.Incarnation, Position: *c.Position, Dir: c.Dir, Patience: c.ConnectTimeout})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w; run the same command again", errInterrupted)
	} else if err != nil {
		return in.about(in.p, fmt.Errorf("skip %s: %w", record, err))
	}
	in.say("saved %s", path)
	in.say("skipped %s; twg run continues after it", record)
	in.say("to send it again: %s", in.cfg.Command("skip", "--resend="+path))
	return nil
}

func canSkip(p *checkedPipeline) error {
	switch {
	case p.source == nil:
		return errNoSource
	case p.source.caps.Origin == sdk.OriginNonReplayable:
		return usageError("source %s cannot deliver a record twice, so there is nothing to skip: twg run goes on without it", p.source.name)
	}
	return nil
}

func (c *skipCmd) resend(ctx context.Context, a *app) error {
	r, err := skip.Load(c.Resend)
	if err != nil {
		return &exitError{exitUsage, err}
	}
	c.Pipeline = cmp.Or(c.Pipeline, r.Pipeline)
	return c.intervene(ctx, a, nil, func(in *intervention) error { return c.send(ctx, in, r) })
}

func (c *skipCmd) send(ctx context.Context, in *intervention, r *skip.Record) error {
	record := fmt.Sprintf("position %d of %s", r.Position, r.Stream())
	in.say("The record at %s will be written to sink %q. No host should run pipeline %q meanwhile.", record, in.p.gate().Name, in.p.Name)
	if err := in.confirm(ctx); err != nil {
		return err
	}
	switch err := skip.Resend(ctx, in.cfg, r, c.ConnectTimeout); {
	case errors.Is(err, skip.ErrHeld):
		in.say("%v; nothing was sent", err)
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("%w, and the record may have been written; keep %s until the same command has succeeded", errInterrupted, c.Resend)
	case err != nil:
		return in.about(in.p, fmt.Errorf("send %s again: %w", record, err))
	case len(in.p.secondaries()) > 0 && len(in.p.Contracts) > 0:
		in.say("the record is durable, and the next twg run brings it to the secondary sinks, except to a table that upserts and is past it; %s may be deleted", c.Resend)
	case len(in.p.secondaries()) > 0:
		in.say("the record is durable, and the next twg run brings it to the secondary sinks; %s may be deleted", c.Resend)
	default:
		in.say("the record is durable; %s may be deleted", c.Resend)
	}
	return nil
}
