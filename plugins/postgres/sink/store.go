package sink

import (
	"context"
	"errors"
	"slices"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
)

// Acquire implements sdk.OffsetStore.
func (s *Sink) Acquire(ctx context.Context, owner string, streams []sdk.Stream) (out []sdk.Acquired, err error) {
	err = s.with(ctx, func(o *opened) (err error) {
		out, err = o.store.Acquire(ctx, o.conn, s.liveSession(), owner, streams)
		return err
	})
	return out, err
}

// Coverage implements sdk.OffsetStore.
func (s *Sink) Coverage(ctx context.Context, lane string, streams []sdk.Stream) (out []sdk.StreamCoverage, err error) {
	if lane == sdk.LaneRows {
		return s.lastRows(ctx, streams)
	}
	err = s.callChecked(ctx, s.lineOf(lane), func(o *opened) (err error) {
		out, err = o.store.Coverage(ctx, o.conn, lane, streams)
		if err != nil || lane != sdk.LaneRaw || o.typed != nil || !slices.ContainsFunc(out, holdsAny) {
			return err
		}
		return o.store.CheckGate(ctx, o.conn)
	})
	return out, err
}

// callChecked calls f again if it finds the table replaced. The new connection finds out what that has lost.
func (s *Sink) callChecked(ctx context.Context, l *line, f func(*opened) error) error {
	err := s.call(ctx, l, f)
	if errors.Is(err, pgstore.ErrReplaced) {
		return s.call(ctx, l, f)
	}
	return err
}

// Held implements sdk.Inventory. It is asked only now and then, so it also tidies up.
func (s *Sink) Held(ctx context.Context, streams []sdk.Stream) (out []sdk.StreamCoverage, err error) {
	err = s.callChecked(ctx, &s.lanes, func(o *opened) (err error) {
		if err = o.store.Join(ctx, o.conn, streams); err != nil {
			return err
		}
		if out, err = o.store.Coverage(ctx, o.conn, sdk.LaneOwn, streams); err != nil || !slices.ContainsFunc(out, holdsAny) {
			return err
		}
		if err = o.store.CheckUnchanged(ctx, o.conn); err != nil {
			return err
		}
		return o.store.Confirm(ctx, o.conn)
	})
	return out, err
}

func holdsAny(c sdk.StreamCoverage) bool { return c.Set != nil && len(c.Set.Held()) > 0 }

// Cursors implements sdk.OffsetStore.
func (s *Sink) Cursors(ctx context.Context, streams []sdk.Stream) (out []sdk.Cursor, err error) {
	err = s.with(ctx, func(o *opened) (err error) {
		out, err = o.store.Cursors(ctx, o.conn, streams)
		return err
	})
	return out, err
}

// Record implements sdk.OffsetStore.
func (s *Sink) Record(ctx context.Context, lane string, records []sdk.CoverageRecord) error {
	return s.call(ctx, s.lineOf(lane), func(o *opened) error { return o.store.Record(ctx, o.conn, lane, records) })
}

// lineOf is a lane's connection: raw never waits for what the other lanes do.
func (s *Sink) lineOf(lane string) *line {
	if lane == sdk.LaneRaw {
		return &s.raw
	}
	return &s.lanes
}
