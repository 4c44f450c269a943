package main

import (
	"context"
	"errors"

	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
)

// inquiry asks the secondaries what they hold, before raw deletes rows: what one has
// lost since it confirmed it is in raw only. view is the store to go by.
type inquiry struct {
	f           *storeFile
	p           *checkedPipeline
	store, view sdk.RecoveryStore
	lanes       []string
	checks      []recovery.Check // as lanes
}

func (f *storeFile) startInquiry(ctx context.Context, p *checkedPipeline, store sdk.RecoveryStore) (*inquiry, error) {
	q := &inquiry{f: f, p: p, store: store, view: store}
	for _, s := range p.sinksThat(func(s checkedSink) bool { return p.Follows(s.Sink) && s.plugin.caps.OwnCoverage }) {
		switch sink, err := f.launcher.sink(ctx, s.plugin); {
		case errors.Is(err, errNoLake):
			f.log.Warn("a secondary sink counts as empty for this command", "sink", s.Name, "reason", err)
			q.view = withEmptyLane{q.view, s.Name}
		case err != nil:
			return nil, cannotRun(p, s.plugin, err)
		default:
			check := recovery.Checker(store, s.Name, sink, s.plugin.caps, func(text string) { f.log.Error("ALARM: " + text) })
			q.lanes, q.checks = append(q.lanes, s.Name), append(q.checks, check)
		}
	}
	return q, nil
}

// ask corrects the store by what each secondary says. unanswered judges a failure.
func (q *inquiry) ask(ctx context.Context, unanswered func(sink string, err error) error) error {
	for i, lane := range q.lanes {
		if err := q.f.checkSecondary(ctx, q.p, q.store, q.checks[i], func(err error) error { return unanswered(lane, err) }); err != nil {
			return err
		}
	}
	return nil
}

func (f *storeFile) checkSecondary(ctx context.Context, p *checkedPipeline, store sdk.RecoveryStore, check recovery.Check, unanswered func(error) error) error {
	if err := f.read(ctx, p, func(ctx context.Context) error { // or the secondary would be blamed for raw's failure
		_, _, err := sdk.ListStreams(ctx, store, sdk.StreamQuery{Limit: 1})
		return err
	}); err != nil {
		return err
	}
	limited, cancel := f.limited(ctx)
	defer cancel()
	switch _, err := check(limited); {
	case err == nil:
	case ctx.Err() != nil:
		return errInterrupted
	default:
		if err := unanswered(err); err != nil {
			return &exitError{exitEnvironment, f.about(p, err)}
		}
	}
	return nil
}

// withEmptyLane shows a secondary as holding nothing, without storing that: the command
// may merely have been started in the wrong place.
type withEmptyLane struct {
	sdk.RecoveryStore
	lane string
}

func (w withEmptyLane) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	out, err := w.RecoveryStore.Coverage(ctx, lane, streams)
	for i, c := range out {
		if lane == w.lane && c.Set != nil {
			out[i].Set = c.Set.Without(c.Set.Held())
		}
	}
	return out, err
}
