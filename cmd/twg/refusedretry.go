package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

type refusedRetryCmd struct {
	refusedFlags
	refusedFilter
	DryRun bool `help:"Write nothing, and say what the contracts would make of the records."`
}

// retryResult is what twg refused retry --json prints.
type retryResult struct {
	DryRun   bool          `json:"dry_run"`
	Retried  int64         `json:"retried"`
	Clean    int64         `json:"clean"`
	Refused  int64         `json:"refused"`
	Filtered int64         `json:"filtered"`
	Tables   []view.Table  `json:"tables"`
	Trails   []trailResult `json:"trails,omitempty"`
}

// Run also says what was done before a failure.
func (c *refusedRetryCmd) Run(ctx context.Context, a *app) error {
	result := retryResult{DryRun: c.DryRun}
	a, err := c.withSinks(ctx, a, c.refusedFilter, c.needs, func(sinks []refusedStore, q sdk.RefusedQuery) (err error) {
		result.Trails, err = sinks[0].file.betweenUpdates(ctx, func() error { return c.retryAll(ctx, sinks, q, &result) })
		return err
	})
	switch {
	case err != nil && result.Retried == 0:
		return err
	case c.JSON:
		return cmp.Or(err, writeJSON(a, result))
	}
	return cmp.Or(err, result.write(a.stdout))
}

// needs adds the trails to the chosen sinks, unless nothing is to be written.
func (c *refusedRetryCmd) needs(p *config.Pipeline, s *config.Sink) bool {
	chosen := func(s *config.Sink) bool { return c.chooses(p, s) }
	return chosen(s) || s != nil && s.IsTrail() && !c.DryRun && slices.ContainsFunc(p.Sinks, chosen)
}

func (c *refusedRetryCmd) retryAll(ctx context.Context, sinks []refusedStore, q sdk.RefusedQuery, result *retryResult) (err error) {
	for i := 0; err == nil && i < len(sinks); i++ {
		err = c.retry(ctx, sinks[i], q, result)
	}
	return err
}

func (c *refusedRetryCmd) retry(ctx context.Context, k refusedStore, q sdk.RefusedQuery, result *retryResult) error {
	sink, err := k.start(ctx)
	if err != nil {
		return err
	}
	if c.DryRun {
		sink = typed.Rehearsal(sink)
	}
	sinks, cfg := k.pipeline.openTables(anyShare, k.file.log), pipelineConfig(k.pipeline)
	defer sinks.close()
	cfg.Limits.ConnectWithin = c.ConnectTimeout
	err = sinks.tables[k.sink.Name].Retry(ctx, sink, sdk.Session{ID: rand.Uint64() | 1, Pipeline: cfg.Name, Owner: cfg.Owner, Limits: cfg.Limits}, q)
	if result.add(sinks.viewOf(k.sink.Name)); err != nil {
		return k.failed(ctx, err)
	}
	return nil
}

func (r *retryResult) add(tables []view.Table) {
	for _, t := range tables {
		r.Clean, r.Refused, r.Filtered = r.Clean+t.Clean, r.Refused+t.Refused, r.Filtered+t.Filtered
	}
	r.Retried, r.Tables = r.Clean+r.Refused+r.Filtered, append(r.Tables, tables...)
}

func (r *retryResult) write(w io.Writer) error {
	verb := "retried"
	if r.DryRun {
		verb = "would retry"
	}
	lines := append([]string{verb + " " + groupedCount(r.Retried, "record")}, outcomeLines(r.Tables)...)
	for _, t := range r.Trails {
		lines = append(lines, fmt.Sprintf("sink %q: %s marked as resolved", t.Sink, grouped(t.Resolved)))
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}
