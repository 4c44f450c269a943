package main

import (
	"context"
	"io"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/typed/trail"
	"github.com/twg-io/twg/sdk"
)

type auditCmd struct {
	refusedFilter
	Pipeline       string        `help:"Only this pipeline of the file." placeholder:"NAME"`
	JSON           bool          `help:"Print JSON."`
	ConnectTimeout time.Duration `help:"Give up if a sink has not answered for this long; 0: never." default:"30s"`
	File           string        `arg:"" help:"Pipeline file; - reads standard input."`
}

func (c *auditCmd) Run(ctx context.Context, a *app) error {
	q, err := c.query(time.Now())
	if err != nil {
		return err
	}
	a.offline = true
	flags := storeFlags{Pipeline: c.Pipeline, ConnectTimeout: c.ConnectTimeout, File: c.File}
	f, err := flags.openStores(ctx, a, func(_ *config.Pipeline, s *config.Sink) bool { return s != nil && s.Role == config.SinkAudit })
	if err != nil {
		return err
	}
	defer f.close()
	reports, err := f.audits(ctx, q)
	if err != nil {
		return err
	}
	return c.write(f.app, reports)
}

func (c *auditCmd) write(a *app, reports []*auditReport) (err error) {
	switch {
	case len(reports) == 0:
		return usageError(`%s has no sink with role = "audit"; twg refused list shows what is refused now`, c.File)
	case c.JSON:
		return writeJSON(a, map[string]any{"pipelines": reports})
	}
	for i := 0; err == nil && i < len(reports); i++ {
		_, err = io.WriteString(a.stdout, reports[i].text())
	}
	return err
}

func (f *storeFile) audits(ctx context.Context, q sdk.RefusedQuery) (reports []*auditReport, _ error) {
	for _, p := range f.pipelines {
		for _, s := range p.sinksThat(func(s checkedSink) bool { return s.Role == config.SinkAudit }) {
			if !s.plugin.caps.ReadsTables {
				return nil, usageError("plugin %s cannot read the audit trail of pipeline %q back; query its table", s.Plugin, p.Name)
			}
			t, err := f.openTrail(ctx, p, s)
			if err != nil {
				return nil, err
			}
			r := &auditReport{Pipeline: p.Name, Sink: s.Name, Since: q.Since.UTC(), Outcomes: []*auditOutcomes{}, Causes: []*auditCause{}, query: q}
			if err := r.read(ctx, t); err != nil {
				return nil, err
			}
			reports = append(reports, r)
		}
	}
	return reports, nil
}

// read writes nothing, and needs no other sink than the trail. Where the others answer,
// it includes what the trail has yet to be told.
func (r *auditReport) read(ctx context.Context, t *openTrail) error {
	unchecked := t.findTables(ctx)
	if err := t.readCases(ctx); err != nil {
		return err
	}
	if unchecked == nil {
		unchecked = t.Run(ctx, func(trail.Entry) error { return nil })
	}
	if r.Unchecked = errorText(unchecked); t.standing != nil {
		r.noteStanding(t.standing.lanes[0])
	}
	r.addCases(t.Cases)
	return t.Trail.ReadCounts(ctx, t, r.Since, r.addCount)
}
