package plugintest

import (
	"context"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// The fake's store is sdk/ledger. Each flaw bends what goes in or comes out.

func (s *fakeSink) store() ledger.Store {
	return func(_ context.Context, _ bool, f func(*ledger.Tx) error) error {
		return s.transaction(func(st *fakeState) error { return st.update(f) })
	}
}

// bend edits the stored ledger if the fake has the flaw.
func (s *fakeSink) bend(flaw string, edit func(*ledger.Change)) {
	if s.wrong(flaw) {
		_ = s.transaction(func(st *fakeState) error { edit(&st.Ledger); return nil })
	}
}

func (s *fakeSink) bendAccounts(flaw string, edit func(*ledger.Delta)) {
	s.bend(flaw, func(c *ledger.Change) {
		for i := range c.Deltas {
			edit(&c.Deltas[i])
		}
	})
}

func (s *fakeSink) Acquire(ctx context.Context, owner string, streams []sdk.Stream) ([]sdk.Acquired, error) {
	s.bendAccounts("samepoch", func(d *ledger.Delta) { d.Epoch.Number = 0 })
	out, err := s.store().Acquire(ctx, owner, streams)
	if s.wrong("twoepochs") {
		out[0].Epoch.Token[0]++
	}
	return out, err
}

func (s *fakeSink) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	out, err := s.store().Coverage(ctx, lane, streams)
	if s.wrong("overclaims") {
		out[0].Set.AddHeld(interval(out[0].Set.End(), out[0].Set.End()+1))
	}
	return out, err
}

func (s *fakeSink) Cursors(ctx context.Context, streams []sdk.Stream) ([]sdk.Cursor, error) {
	s.bendAccounts("newest", func(d *ledger.Delta) { d.Void = voidOf(0, sdk.MaxPosition, coverage.Seek) })
	return s.store().Cursors(ctx, streams)
}

func (s *fakeSink) Record(ctx context.Context, lane string, records []sdk.CoverageRecord) error {
	s.bendAccounts("overwrites", func(d *ledger.Delta) { d.Held = nil })
	s.bendAccounts("lowers", func(d *ledger.Delta) { d.Floor = 0 })
	if s.wrong("keeps") {
		records[0].Lost = nil
	}
	var before []ledger.Window
	s.bend("alarmstays", func(c *ledger.Change) { before = c.Windows })
	err := s.store().Record(ctx, lane, records)
	s.bend("alarmstays", func(c *ledger.Change) { c.Windows = before })
	if s.wrong("recordsany") {
		return nil
	}
	return err
}

func (s *fakeSink) Streams(ctx context.Context) ([]sdk.Stream, error) {
	out, err := s.store().Streams(ctx)
	if s.wrong("forgetful") {
		out = out[:1]
	}
	return out, err
}

func (s *fakeSink) ListStreams(ctx context.Context, q sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	out, err := s.Streams(ctx)
	switch {
	case s.wrong("onepage") && q.Limit > 0:
		out = out[:q.Limit]
	case s.wrong("overlookspruned") && q.Lacking != "":
		if raw, _ := s.store().Coverage(ctx, sdk.LaneRaw, out); len(raw[0].Set.Held()) == 0 {
			out = nil
		}
	}
	return out, false, err
}

func (s *fakeSink) Floors(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.Floors, error) {
	return s.store().Floors(ctx, lane, streams)
}
