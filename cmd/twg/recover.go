package main

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

type recoverCmd struct {
	storeFlags
	Sink          string `help:"The secondary sink to rebuild." placeholder:"NAME"`
	Rehydrate     bool   `help:"Rebuild the quarantine, including what hosts have skipped."`
	From          *int64 `help:"Only from this position of each stream on." placeholder:"POSITION"`
	To            *int64 `help:"Only below this position of each stream." placeholder:"POSITION"`
	RetryRejected bool   `help:"Also resend records that the sink has rejected."`
	Orphans       bool   `help:"Take over streams that no host has any more, so that all of them can be rebuilt. Only while no host ingests."`
	JSON          bool   `help:"Print the summary as JSON."`
}

// recoverer rebuilds a secondary.
type recoverer interface {
	// Recover works until nothing of the request is missing, or nothing more
	// can be done for it. It may call progress from one goroutine. When ctx
	// ends it stops in good order, and the result says what was done.
	Recover(ctx context.Context, r recoverRequest, progress func(recoverResult)) (recoverResult, error)
}

// recovererFunc makes a recoverer.
type recovererFunc func(recoverParts) recoverer

// recoverParts is what a recoverer works with.
type recoverParts struct {
	pipeline, owner string
	lane            string
	raw             sdk.Replayer
	store           sdk.RecoveryStore
	rawCaps         sdk.Capabilities
	sink            sdk.Sink // the secondary, in a process of its own
	caps            sdk.Capabilities
	tables          *typed.Tables // nil: the sink is raw
	attempts        int
	recovery        config.Recovery
	limits          sdk.Limits
	log             *slog.Logger
	secrets         *config.Secrets
}

// recoverRequest says what is to be rebuilt.
type recoverRequest struct {
	streams func(sdk.Stream) bool
	// from and to bound the positions of each stream.
	from, to      int64
	retryRejected bool
	// orphans: streams are taken over first, and their live floor is set to
	// raw's first hole.
	orphans bool
}

func (c *recoverCmd) request() (recoverRequest, error) {
	r := recoverRequest{streams: streamPattern(c.Stream), to: sdk.MaxPosition, retryRejected: c.RetryRejected, orphans: c.Orphans}
	if c.Sink == "" && !c.Rehydrate {
		return r, usageError("missing flags: --sink=NAME or --rehydrate")
	}
	if c.From != nil {
		r.from = *c.From
	}
	if c.To != nil {
		r.to = *c.To
	}
	if r.from < 0 || r.to > sdk.MaxPosition || r.from >= r.to {
		return r, usageError("--from %d --to %d: --from must be below --to, both between 0 and %d", r.from, r.to, sdk.MaxPosition)
	}
	return r, nil
}

func (c *recoverCmd) Run(ctx context.Context, a *app) error {
	request, err := c.request()
	if err != nil {
		return err
	}
	c.mayBeFirst = true
	f, err := c.openStores(ctx, a, func(_ *config.Pipeline, s *config.Sink) bool { return s != nil && c.chooses(s) })
	if err != nil {
		return err
	}
	defer f.close()
	p, err := f.one()
	if err != nil {
		return err
	}
	s, err := c.secondary(p)
	if err != nil {
		return err
	}
	c.Sink = s.Name
	show := newScreen(a.stderr)
	parts, err := c.parts(ctx, f, p, s, a.newLogger(show, f.config.Secrets))
	if err != nil {
		return err
	}
	sinks := p.openTables(anyShare, parts.log)
	defer sinks.close()
	parts.tables = sinks.tables[s.Name]
	result, err := a.newRecoverer(parts).Recover(ctx, request, func(r recoverResult) {
		if show.terminal {
			show.show(r.progress(c.Sink))
		}
	})
	show.keep()
	result.Tables = sinks.viewOf(s.Name)
	if err != nil {
		return errors.Join(f.about(p, err), c.write(f.app, result))
	}
	if c.RetryRejected {
		result.Refused = result.Rejected
	}
	if err = result.verdict(ctx); err == nil && s.IsTrail() {
		_, err = f.updatedTrail(ctx, p, s, false)
	}
	return errors.Join(c.write(f.app, result), err)
}

func (c *recoverCmd) chooses(s *config.Sink) bool {
	return fits(c.Sink, s.Name) && (!c.Rehydrate || s.Role == config.SinkQuarantine)
}

// secondary is the sink that is asked for.
func (c *recoverCmd) secondary(p *checkedPipeline) (checkedSink, error) {
	var names []string
	for _, s := range p.secondaries() {
		if c.chooses(s.Sink) {
			return s, c.fits(s)
		}
		names = append(names, s.Name)
	}
	if c.Rehydrate {
		return checkedSink{}, usageError(`--rehydrate is for a sink with role = "quarantine", and pipeline %q has no such sink %s`, p.Name, c.Sink)
	}
	if p.gate().Name == c.Sink {
		return checkedSink{}, usageError("sink %q gates, so there is no other sink to rebuild it from", c.Sink)
	}
	return checkedSink{}, usageError("pipeline %q has no secondary sink %q; there are: %s", p.Name, c.Sink, orDash(strings.Join(names, ", ")))
}

// fits refuses what would bring records out of order to a sink that upserts.
func (c *recoverCmd) fits(s checkedSink) error {
	if s.plugin.caps.Upserts && (c.RetryRejected || c.From != nil) {
		return usageError("sink %q upserts, so it takes each stream in order from where it stands: leave out --from and --retry-rejected. For refused records there is twg refused retry", s.Name)
	}
	return nil
}

// parts starts the plugins: the store must answer before the sink is started.
func (c *recoverCmd) parts(ctx context.Context, f *storeFile, p *checkedPipeline, s checkedSink, log *slog.Logger) (recoverParts, error) {
	store, err := f.store(ctx, p)
	if err != nil {
		return recoverParts{}, err
	}
	var streams []sdk.Stream
	if err := f.read(ctx, p, func(ctx context.Context) (err error) {
		streams, err = store.Streams(ctx)
		return err
	}); err != nil {
		return recoverParts{}, err
	}
	if err := c.matched(p, streams); err != nil {
		return recoverParts{}, err
	}
	sink, err := f.launcher.sink(ctx, s.plugin)
	if err != nil {
		return recoverParts{}, cannotRun(p, s.plugin, err)
	}
	cfg := pipelineConfig(p)
	return recoverParts{
		pipeline: p.Name, owner: cfg.Owner, lane: s.Name, raw: store.(sdk.Replayer), store: store, rawCaps: p.gate().plugin.caps, sink: sink, caps: s.plugin.caps,
		attempts: s.Attempts, recovery: p.Recovery, limits: cfg.Limits, log: log, secrets: f.config.Secrets,
	}, nil
}
