package main

import (
	"context"
	"log/slog"
	"slices"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/trail"
	"github.com/twg-io/twg/sdk"
)

func (p *checkedPipeline) sinksThat(are func(checkedSink) bool) []checkedSink {
	return slices.DeleteFunc(slices.Clone(p.sinks), func(s checkedSink) bool { return !are(s) })
}

// trails are the quarantine and the audit trail, as far as there are any.
func (p *checkedPipeline) trails() []checkedSink { return p.sinksThat(checkedSink.IsTrail) }

// holder is the audit sink, if this host holds records in it.
func (p *checkedPipeline) holder() (checkedSink, bool) {
	if found := p.sinksThat(func(s checkedSink) bool { return p.Holds(s.Sink) }); len(found) > 0 {
		return found[0], true
	}
	return checkedSink{}, false
}

// getsRows reports that the sink gets the clean rows.
func (s checkedSink) getsRows() bool { return s.typed() && !s.IsTrail() }

// showsOutcomes leaves the trails out of metrics and alarms where they would repeat
// another sink.
func (p *checkedPipeline) showsOutcomes(s checkedSink) bool {
	return !s.IsTrail() || !slices.ContainsFunc(p.sinks, checkedSink.getsRows) && s.Sink == p.trails()[0].Sink
}

func (p *checkedPipeline) trail(s *config.Sink) trail.Trail {
	t := trail.Trail{Pipeline: p.Name, Audit: s.Role == config.SinkAudit}
	if p.contracts != nil {
		t.Contracts = p.contracts.Set.Tables()
	}
	return t
}

// contractsOf returns the tables that a sink is configured with.
func (p *checkedPipeline) contractsOf(s *config.Sink) []sdk.Contract {
	if s.IsTrail() {
		return []sdk.Contract{p.trail(s).Contract()}
	}
	return p.trail(s).Contracts
}

// makeTrail turns the configuration of a typed sink into that of a trail.
func (p *checkedPipeline) makeTrail(cfg *typed.Config, s checkedSink) {
	t := p.trail(s.Sink)
	cfg.Contracts = judgingContracts{loadedContracts{p.contracts}, slices.ContainsFunc(p.sinks, checkedSink.upserts)}
	cfg.Recast, cfg.Indivisible = t.Recast, t.Contract().Indivisible
	cfg.Caps.RefusedIn = "sink " + s.Name
	if !p.showsOutcomes(s) {
		cfg.MaxRefusedPercent, cfg.Logger = anyShare, slog.New(slog.DiscardHandler)
	}
}

// withTables adds the other sinks wherever a trail is asked: what it records depends on
// whether one of them upserts.
func (asked parts) withTables() parts {
	return func(p *config.Pipeline, s *config.Sink) bool {
		return asked(p, s) || s != nil && !s.IsTrail() && slices.ContainsFunc(p.Sinks, func(t *config.Sink) bool { return t.IsTrail() && asked(p, t) })
	}
}

// link starts a process of a trail's plugin.
func (p *checkedPipeline) link(ctx context.Context, l launcher, s checkedSink, log *slog.Logger) (*trail.Link, error) {
	sink, err := l.sink(ctx, s.plugin)
	if err != nil {
		return nil, cannotRun(p, s.plugin, err)
	}
	cfg := pipelineConfig(p)
	return &trail.Link{Sink: sink, Session: sdk.Session{Pipeline: cfg.Name, Owner: cfg.Owner, Limits: cfg.Limits}, Logger: log.With("pipeline", p.Name, "sink", s.Name)}, nil
}

// attachHolder gives the pipeline its way to the audit trail. The link is nil without one.
func (p *checkedPipeline) attachHolder(ctx context.Context, l launcher, cfg *pipeline.Config) (*trail.Link, error) {
	s, ok := p.holder()
	if !ok {
		return nil, nil
	}
	link, err := p.link(ctx, l, s, cfg.Logger)
	if err == nil {
		cfg.Hold = p.trail(s.Sink).Holder(link)
	}
	return link, err
}

// shedNotice is the line in the log while a trail's buffer overflows.
func (p *checkedPipeline) shedNotice(s checkedSink) string {
	switch {
	case p.Skips(s.Sink):
		return "the quarantine cannot keep up, and stays incomplete until twg recover --rehydrate; raw has every record"
	case s.IsTrail():
		return "the " + string(s.Role) + " sink cannot keep up; recovery rebuilds what it misses from raw"
	}
	return ""
}
