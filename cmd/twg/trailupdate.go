package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/typed/trail"
	"github.com/twg-io/twg/sdk"
)

// trailResult is how many refusals a command has marked as resolved in one sink.
type trailResult struct {
	Pipeline string `json:"pipeline"`
	Sink     string `json:"sink"`
	Resolved int64  `json:"resolved"`
}

// betweenUpdates runs retry between two updates of the trails. The first records the
// refusals that only a table knows of, while it still does: so nothing is retried unless
// the audit trail has them. A quarantine that is down only fails the command.
func (f *storeFile) betweenUpdates(ctx context.Context, retry func() error) (results []trailResult, err error) {
	audits, err := f.updatedTrails(ctx, config.SinkAudit)
	if err != nil {
		return nil, fmt.Errorf("nothing was retried: %w", err)
	}
	quarantines, err := f.updatedTrails(ctx, config.SinkQuarantine)
	err = errors.Join(retry(), err)
	for _, t := range append(quarantines, audits...) {
		failed := f.outOfDate(t.sink, t.update(ctx))
		if err = errors.Join(err, failed); failed == nil {
			results = append(results, trailResult{t.pipeline.Name, t.sink.Name, t.resolved})
		}
	}
	return results, err
}

func (f *storeFile) updatedTrails(ctx context.Context, role config.SinkRole) (open []*openTrail, err error) {
	for _, p := range f.pipelines {
		for _, s := range p.sinksThat(func(s checkedSink) bool { return s.Role == role && s.plugin != nil }) {
			t, failed := f.updatedTrail(ctx, p, s, role == config.SinkAudit)
			if err = errors.Join(err, failed); failed == nil {
				open = append(open, t)
			}
		}
	}
	return open, err
}

// update writes what the trail lacks.
func (t *openTrail) update(ctx context.Context) (err error) {
	defer t.link.Close()
	a := t.Trail.NewAppender(t.link)
	err = t.Run(ctx, func(e trail.Entry) error {
		if e.Event == trail.Resolved {
			t.resolved++
		}
		return a.Add(ctx, e)
	})
	if err == nil {
		err = a.Flush(ctx)
	}
	return err
}

// updatedTrail opens a trail and brings it up to date with the tables. With ahead it also
// gets the refusals that it has yet to reach: a rebuild under a mended contract would not find them.
func (f *storeFile) updatedTrail(ctx context.Context, p *checkedPipeline, s checkedSink, ahead bool) (t *openTrail, err error) {
	if t, err = f.openTrail(ctx, p, s); err == nil {
		err = t.findTables(ctx)
	}
	if err == nil {
		err = t.readCases(ctx)
	}
	if err == nil {
		t.Judged = t.judged(ahead)
		err = t.update(ctx)
	}
	return t, f.outOfDate(s, err)
}

// judged is never true of a trail that cannot be read, which may have any refusal already.
func (t *openTrail) judged(ahead bool) func(sdk.Stream, int64) bool {
	if readable := t.sink.plugin.caps.ReadsTables; !readable || ahead || t.standing == nil {
		return func(sdk.Stream, int64) bool { return readable }
	}
	return t.standing.lanes[0].coverage().Has
}

func (f *storeFile) outOfDate(s checkedSink, err error) error {
	if err == nil {
		return nil
	}
	return &exitError{exitEnvironment, fmt.Errorf("sink %q could not be brought up to date with the tables; run this again: %s", s.Name, f.config.Secrets.Hide(err.Error()))}
}
