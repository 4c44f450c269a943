package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

type refusedCmd struct {
	List   refusedListCmd   `cmd:"" help:"List refused records with their reasons."`
	Show   refusedShowCmd   `cmd:"" help:"Show one refused record in full."`
	Export refusedExportCmd `cmd:"" help:"Print refused records in full, as JSON lines."`
	Retry  refusedRetryCmd  `cmd:"" help:"Put refused records through the contracts again."`
}

// refusedFlags choose the sinks of a twg refused command.
type refusedFlags struct {
	Pipeline       string        `help:"Only this pipeline of the file." placeholder:"NAME"`
	Sink           string        `help:"Only this sink." placeholder:"NAME"`
	JSON           bool          `help:"Print JSON."`
	ConnectTimeout time.Duration `help:"Give up if a sink has not answered for this long; 0: never. A retry that has connected waits as long as a host would." default:"30s"`
	File           string        `arg:"" help:"Pipeline file; - reads standard input."`
}

// refusedStore is a sink that keeps refused records.
type refusedStore struct {
	file     *storeFile
	pipeline *checkedPipeline
	sink     checkedSink
}

func listsRefused(s checkedSink) bool { return s.keepsRefused() && s.plugin.caps.RefusedIn == "" }

// eachSink calls do for the chosen sinks. It returns a, with the file's secrets
// hidden in its output.
func (c *refusedFlags) eachSink(ctx context.Context, a *app, filter refusedFilter, do func(refusedStore, sdk.RefusedQuery) error) (*app, error) {
	return c.withSinks(ctx, a, filter, c.chooses, func(sinks []refusedStore, q sdk.RefusedQuery) (err error) {
		for i := 0; err == nil && i < len(sinks); i++ {
			err = do(sinks[i], q)
		}
		return err
	})
}

// withSinks is eachSink with all sinks at once, of which there is at least one.
func (c *refusedFlags) withSinks(ctx context.Context, a *app, filter refusedFilter, asked parts, do func([]refusedStore, sdk.RefusedQuery) error) (*app, error) {
	q, err := filter.query(time.Now())
	if err != nil {
		return nil, err
	}
	flags := storeFlags{Pipeline: c.Pipeline, ConnectTimeout: c.ConnectTimeout, File: c.File}
	f, err := flags.openStores(ctx, a, asked)
	if err != nil {
		return nil, err
	}
	defer f.close()
	sinks, err := c.sinksOf(f)
	if err == nil {
		err = do(sinks, q)
	}
	return f.app, err
}

func (c *refusedFlags) chooses(p *config.Pipeline, s *config.Sink) bool {
	return s != nil && !s.IsTrail() && len(p.Contracts) > 0 && (c.Sink == "" || c.Sink == s.Name)
}

func (c *refusedFlags) sinksOf(f *storeFile) (out []refusedStore, _ error) {
	var unreadable []error
	for _, p := range f.pipelines {
		for _, s := range p.sinks {
			switch {
			case !c.chooses(p.Pipeline, s.Sink):
			case s.plugin.caps.RefusedIn != "":
				unreadable = append(unreadable, fmt.Errorf("pipeline %q: sink %q cannot read its refused records back; query %s", p.Name, s.Name, s.plugin.caps.RefusedIn))
			case !listsRefused(s):
			case f.launcher.check(s.plugin) != nil:
				unreadable = append(unreadable, fmt.Errorf("pipeline %q: sink %q: %w", p.Name, s.Name, f.launcher.check(s.plugin)))
			default:
				out = append(out, refusedStore{f, p, s})
			}
		}
	}
	switch {
	case len(out) > 0:
		for _, err := range unreadable {
			fmt.Fprintln(f.app.stderr, "left out:", printableLines(f.app.hide(err.Error())))
		}
		return out, nil
	case errors.Is(errors.Join(unreadable...), errNoLake):
		return nil, &exitError{exitEnvironment, errors.Join(unreadable...)}
	case len(unreadable) > 0:
		return nil, usageError("%w", errors.Join(unreadable...))
	case c.Sink != "":
		return nil, usageError("%s has no typed sink %q that keeps refused records", c.File, c.Sink)
	}
	return nil, usageError("%s has no typed sink that keeps refused records; a sink is typed if its pipeline has a contract and its settings a mode", c.File)
}

func (k refusedStore) start(ctx context.Context) (typed.Keeper, error) {
	sink, err := k.file.launcher.sink(ctx, k.sink.plugin)
	if err != nil {
		return nil, cannotRun(k.pipeline, k.sink.plugin, err)
	}
	if lister, ok := sink.(typed.Keeper); ok {
		return lister, nil
	}
	return nil, fmt.Errorf("plugin %s claims to keep refused records and cannot list them; use another version of it", k.sink.Plugin)
}

// errEnough ends a list early, and is no failure.
var errEnough = errors.New("enough")

func (k refusedStore) list(ctx context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	sink, err := k.start(ctx)
	if err != nil {
		return err
	}
	return patiently(ctx, k, f, func(ctx context.Context, f func(*sdk.RefusedRecord) error) error { return sink.ListRefused(ctx, q, f) })
}

// patiently gives list --connect-timeout for each call of f.
func patiently[T any](ctx context.Context, k refusedStore, f func(T) error, list func(context.Context, func(T) error) error) error {
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	patience := cmp.Or(max(k.file.timeout, 0), math.MaxInt64)
	timer := time.AfterFunc(patience, func() { cancel(fmt.Errorf("no answer within %s (--connect-timeout)", patience)) })
	defer timer.Stop()
	err := list(limited, func(r T) error {
		timer.Stop() // f may wait for a pager
		defer timer.Reset(patience)
		return f(r)
	})
	if err == nil || errors.Is(err, errEnough) {
		return nil
	}
	return k.failed(ctx, cmp.Or(context.Cause(limited), err))
}

func (k refusedStore) failed(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errInterrupted
	}
	return &exitError{exitEnvironment, k.file.about(k.pipeline, fmt.Errorf("sink %q: %w", k.sink.Name, err))}
}
