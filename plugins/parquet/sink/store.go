package sink

import (
	"context"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/lanes"
	"github.com/twg-io/twg/sdk"
)

var (
	_ sdk.RecoveryStore = (*Sink)(nil)
	_ sdk.Replayer      = (*Sink)(nil)
	_ sdk.BulkStore     = (*Sink)(nil)
	_ sdk.StreamLister  = (*Sink)(nil)
)

// Acquire implements sdk.OffsetStore.
func (s *Sink) Acquire(ctx context.Context, owner string, streams []sdk.Stream) ([]sdk.Acquired, error) {
	if err := s.checkTables(ctx); err != nil {
		return nil, err
	}
	return withLog(ctx, s, committing, func(l *dirlog.Log) ([]sdk.Acquired, error) { return l.Acquire(ctx, owner, streams) })
}

// Coverage implements sdk.OffsetStore.
func (s *Sink) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	if lane == sdk.LaneRaw || lane == sdk.LaneOwn {
		return withLog(ctx, s, reading, func(l *dirlog.Log) ([]sdk.StreamCoverage, error) { return l.Coverage(ctx, streams) })
	}
	return withLanes(ctx, s, readingLanes, func(st *lanes.Store) ([]sdk.StreamCoverage, error) { return st.Coverage(ctx, lane, streams) })
}

// Held implements sdk.Inventory. The footers say it, as they do where the sink gates.
func (s *Sink) Held(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	return s.Coverage(ctx, sdk.LaneRaw, streams)
}

// Cursors implements sdk.OffsetStore.
func (s *Sink) Cursors(ctx context.Context, streams []sdk.Stream) ([]sdk.Cursor, error) {
	return withLog(ctx, s, reading, func(l *dirlog.Log) ([]sdk.Cursor, error) { return l.Cursors(ctx, streams) })
}

// Record implements sdk.OffsetStore.
func (s *Sink) Record(ctx context.Context, lane string, records []sdk.CoverageRecord) error {
	if lane == sdk.LaneRaw {
		_, err := withLog(ctx, s, committing, func(l *dirlog.Log) (struct{}, error) { return struct{}{}, l.Record(ctx, records) })
		return err
	}
	if err := s.checkEpochs(ctx, records); err != nil {
		return err
	}
	_, err := withLanes(ctx, s, writingLanes, func(st *lanes.Store) (struct{}, error) { return struct{}{}, st.Record(ctx, lane, records) })
	return err
}

// checkEpochs checks the epochs that are given: a secondary's coverage is true
// whoever reports it, and needs none.
func (s *Sink) checkEpochs(ctx context.Context, records []sdk.CoverageRecord) error {
	var claims []dirlog.Claim
	for _, r := range records {
		if !r.Epoch.IsZero() {
			claims = append(claims, dirlog.Claim{Stream: r.Stream, Epoch: r.Epoch})
		}
	}
	if len(claims) == 0 {
		return nil
	}
	_, err := withLog(ctx, s, reading, func(l *dirlog.Log) (struct{}, error) { return struct{}{}, l.Check(ctx, claims) })
	return err
}

func (s *Sink) gatedStreams(ctx context.Context) ([]sdk.Stream, error) {
	return withLog(ctx, s, reading, func(l *dirlog.Log) ([]sdk.Stream, error) { return l.Streams(ctx) })
}

// Streams implements sdk.RecoveryStore.
func (s *Sink) Streams(ctx context.Context) ([]sdk.Stream, error) {
	out, err := s.gatedStreams(ctx)
	if err != nil {
		return nil, err
	}
	seen := map[sdk.Stream]bool{}
	for _, known := range out {
		seen[known] = true
	}
	more, err := withLanes(ctx, s, readingLanes, func(st *lanes.Store) ([]sdk.Stream, error) { return st.Streams(ctx) })
	for _, m := range more {
		if !seen[m] {
			out = append(out, m)
		}
	}
	return out, err
}

// ListStreams implements sdk.StreamLister. It ignores q.Limit: the streams are in memory
// and in no order, so each page would cost as much as all.
func (s *Sink) ListStreams(ctx context.Context, q sdk.StreamQuery) (out []sdk.Stream, more bool, err error) {
	if q.Gated {
		out, err = s.gatedStreams(ctx)
		return out, false, err
	}
	if q.Lacking == "" {
		out, err = s.Streams(ctx)
		return out, false, err
	}
	raw, err := withLog(ctx, s, reading, func(l *dirlog.Log) ([]sdk.Window, error) { return l.RawExtents(ctx) })
	if err != nil {
		return nil, false, err
	}
	out, err = withLanes(ctx, s, readingLanes, func(st *lanes.Store) ([]sdk.Stream, error) { return st.Lacked(ctx, q.Lacking, raw) })
	return out, false, err
}

// Floors implements sdk.RecoveryStore.
func (s *Sink) Floors(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.Floors, error) {
	raw, err := withLog(ctx, s, reading, func(l *dirlog.Log) ([]int64, error) { return l.RawFloors(ctx, streams) })
	if err != nil {
		return nil, err
	}
	live, err := withLanes(ctx, s, readingLanes, func(st *lanes.Store) ([]int64, error) { return st.LiveFloors(ctx, lane, streams) })
	if err != nil {
		return nil, err
	}
	out := make([]sdk.Floors, len(streams))
	for i, stream := range streams {
		out[i] = sdk.Floors{Stream: stream, Live: live[i], Raw: raw[i]}
	}
	return out, nil
}

// Prune implements sdk.RecoveryStore. Whole files are removed, and floors rise
// as far as these reach.
func (s *Sink) Prune(ctx context.Context, p []sdk.Prune, dryRun bool) ([]sdk.Pruned, error) {
	return withLog(ctx, s, pruning, func(l *dirlog.Log) ([]sdk.Pruned, error) {
		if s.settings().typed() {
			return nil, errNotRaw
		}
		return l.Prune(ctx, p, dryRun)
	})
}
