package sink

import (
	"cmp"
	"context"
	"time"

	"github.com/twg-io/twg/plugins/parquet/lanes"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// PlanWindows implements sdk.RecoveryStore.
func (s *Sink) PlanWindows(ctx context.Context, lane string, w []sdk.RecoveryWindow) ([]sdk.RecoveryWindow, error) {
	return withLanes(ctx, s, writingLanes, func(st *lanes.Store) ([]sdk.RecoveryWindow, error) { return st.PlanWindows(ctx, lane, w) })
}

// Windows implements sdk.RecoveryStore.
func (s *Sink) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	return withLanes(ctx, s, readingLanes, func(st *lanes.Store) ([]sdk.RecoveryWindow, error) { return st.Windows(ctx, lane) })
}

// ClaimWindow implements sdk.RecoveryStore. The first claim makes this process
// the directory's recovery host.
func (s *Sink) ClaimWindow(ctx context.Context, c sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	return withLanes(ctx, s, writingLanes, func(st *lanes.Store) (*sdk.RecoveryWindow, error) { return st.ClaimWindow(ctx, c) })
}

// ClaimWindows implements sdk.BulkStore.
func (s *Sink) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) ([]sdk.RecoveryWindow, error) {
	return withLanes(ctx, s, writingLanes, func(st *lanes.Store) ([]sdk.RecoveryWindow, error) { return st.ClaimWindows(ctx, claims) })
}

// RenewWindow implements sdk.RecoveryStore.
func (s *Sink) RenewWindow(ctx context.Context, id, fence uint64, _ time.Duration) (uint64, error) {
	return withLanes(ctx, s, writingLanes, func(st *lanes.Store) (uint64, error) { return st.RenewWindow(ctx, id, fence) })
}

// RenewWindows implements sdk.BulkStore.
func (s *Sink) RenewWindows(ctx context.Context, leases []sdk.WindowLease, _ time.Duration) error {
	_, err := withLanes(ctx, s, writingLanes, func(st *lanes.Store) (struct{}, error) { return struct{}{}, st.RenewWindows(ctx, leases) })
	return err
}

// CompleteWindow implements sdk.RecoveryStore.
func (s *Sink) CompleteWindow(ctx context.Context, c sdk.WindowCompletion) error {
	return s.complete(ctx, []sdk.WindowCompletion{c}, func(st *lanes.Store, raw rawCoverage) error { return st.CompleteWindow(ctx, c, raw) })
}

// CompleteWindows implements sdk.BulkStore.
func (s *Sink) CompleteWindows(ctx context.Context, cs []sdk.WindowCompletion) error {
	return s.complete(ctx, cs, func(st *lanes.Store, raw rawCoverage) error { return st.CompleteWindows(ctx, cs, raw) })
}

type rawCoverage = func(sdk.Stream) *coverage.Set

// complete calls f with what raw holds of the windows' streams, which is in the other log.
func (s *Sink) complete(ctx context.Context, cs []sdk.WindowCompletion, f func(*lanes.Store, rawCoverage) error) error {
	_, err := withLanes(ctx, s, writingLanes, func(st *lanes.Store) (none struct{}, _ error) {
		streams, err := st.StreamsOf(ctx, cs)
		if err != nil {
			return none, err
		}
		covs, err := s.Coverage(ctx, sdk.LaneRaw, streams)
		if err != nil {
			return none, err
		}
		raw := map[sdk.Stream]*coverage.Set{}
		for _, c := range covs {
			raw[c.Stream] = c.Set
		}
		return none, f(st, func(s sdk.Stream) *coverage.Set { return cmp.Or(raw[s], &coverage.Set{}) })
	})
	return err
}
