package main

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/sdk"
)

type rawCmd struct {
	Prune rawPruneCmd `cmd:"" help:"Delete old rows from a primary-raw sink, except those that a secondary still lacks."`
}

type rawPruneCmd struct {
	storeFlags
	Below         *int64 `help:"Delete below this position of each stream." placeholder:"POSITION"`
	OlderThan     string `help:"Delete rows older than this, by their timestamp: 30d, 12h." placeholder:"AGE"`
	DryRun        bool   `help:"Delete nothing, and say what would be deleted."`
	KeepRejected  bool   `help:"Also keep rows that a secondary has refused, so that they can still be retried."`
	EvenIfMissing bool   `help:"Also delete what a secondary still lacks. It cannot be rebuilt any more."`
	Unchecked     bool   `help:"Do not ask the secondaries what they hold: go by what they have confirmed."`
	JSON          bool   `help:"Print JSON."`
}

// parseAge reads a duration, which may be in days.
func parseAge(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if days, ok := strings.CutSuffix(text, "d"); ok {
		var n int64
		if n, err = strconv.ParseInt(days, 10, 32); n > 0 {
			const day = 24 * time.Hour
			d = min(time.Duration(n), math.MaxInt64/day) * day
		}
	}
	if err != nil || d <= 0 {
		return 0, usageError("--older-than %s: write a number with a unit: 30d, 12h, 90m", text)
	}
	return d, nil
}

// limits are what the flags say, apart from what secondaries lack.
func (c *rawPruneCmd) limits(now time.Time) (below int64, older time.Time, err error) {
	below = sdk.MaxPosition
	if c.Below == nil && c.OlderThan == "" {
		return 0, older, usageError("say what to delete: --below POSITION, --older-than AGE, or both")
	}
	if c.Below != nil {
		if below = *c.Below; below < 0 || below > sdk.MaxPosition {
			return 0, older, usageError("--below %d: a position must be between 0 and %d", below, sdk.MaxPosition)
		}
	}
	if c.OlderThan != "" {
		age, err := parseAge(c.OlderThan)
		if err != nil {
			return 0, older, err
		}
		older = now.Add(-age)
	}
	return below, older, nil
}

// check asks the secondaries, unless the flags say not to.
func (c *rawPruneCmd) check(ctx context.Context, f *storeFile, p *checkedPipeline, store sdk.RecoveryStore) (*inquiry, error) {
	if c.Unchecked {
		return &inquiry{f: f, p: p, store: store, view: store}, nil
	}
	q, err := f.startInquiry(ctx, p, store)
	if err != nil {
		return nil, err
	}
	return q, q.ask(ctx, func(sink string, err error) error {
		if c.EvenIfMissing {
			f.log.Warn("a secondary sink does not say what it holds; what it has lost is not counted", "sink", sink, "error", err)
			return nil
		}
		return fmt.Errorf("nothing was deleted, since secondary sink %q does not say what it holds: %w; make sure it is reachable, or add --unchecked to go by what it has confirmed", sink, err)
	})
}

// prune watches the secondaries meanwhile, if it relies on them.
func (c *rawPruneCmd) prune(ctx context.Context, q *inquiry, s *standing, asked []sdk.Prune) (done []sdk.Pruned, err error) {
	prune := func(ctx context.Context) (err error) {
		if done, err = q.view.Prune(ctx, asked, c.DryRun); err != nil {
			return q.f.about(q.p, fmt.Errorf("prune sink %q: %w; what was deleted before stays deleted, and the same command goes on", q.p.gate().Name, err))
		}
		return nil
	}
	if c.DryRun || c.EvenIfMissing {
		err = prune(ctx)
	} else {
		err = pruneWatch{q, s, asked}.during(ctx, prune)
	}
	return done, err
}

func (c *rawPruneCmd) Run(ctx context.Context, a *app) error {
	below, older, err := c.limits(time.Now())
	if err != nil {
		return err
	}
	a.offline = true
	f, err := c.openStores(ctx, a, func(_ *config.Pipeline, s *config.Sink) bool { return s != nil && !c.Unchecked })
	if err != nil {
		return err
	}
	defer f.close()
	p, err := f.one()
	if err != nil {
		return err
	}
	store, err := f.store(ctx, p)
	if err != nil {
		return err
	}
	if c.DryRun {
		store = draftOf(store)
	}
	q, err := c.check(ctx, f, p, store)
	if err != nil {
		return err
	}
	var s *standing
	if err := f.read(ctx, p, func(ctx context.Context) (err error) {
		s, err = readStanding(ctx, q.view, laneNames(p), streamPattern(c.Stream))
		return err
	}); err != nil {
		return err
	}
	if err := c.matched(p, s.streams); err != nil {
		return err
	}
	asked, report := c.ask(s, below, older)
	done, err := c.prune(ctx, q, s, asked)
	if err != nil {
		return err
	}
	report.Gate, report.inFiles = p.gate().Name, p.gate().plugin.caps.HoldsUntilClose
	report.done(done, s)
	if c.JSON {
		return writeJSON(f.app, report)
	}
	return report.write(f.app.stdout)
}
