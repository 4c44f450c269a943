package sink

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

var (
	_ sdk.BulkStore    = (*Sink)(nil)
	_ sdk.StreamLister = (*Sink)(nil)
)

// Streams implements sdk.RecoveryStore.
func (s *Sink) Streams(ctx context.Context) ([]sdk.Stream, error) {
	out, _, err := s.ListStreams(ctx, sdk.StreamQuery{})
	return out, err
}

// ListStreams implements sdk.StreamLister.
func (s *Sink) ListStreams(ctx context.Context, q sdk.StreamQuery) (out []sdk.Stream, more bool, err error) {
	via := &s.lanes
	if q.Gated {
		via = &s.raw
	}
	err = s.call(ctx, via, func(o *opened) (err error) {
		out, err = o.store.Streams(ctx, o.conn, q)
		return err
	})
	return out, q.Limit > 0 && len(out) == q.Limit, err
}

// Floors implements sdk.RecoveryStore.
func (s *Sink) Floors(ctx context.Context, lane string, streams []sdk.Stream) (out []sdk.Floors, err error) {
	err = s.call(ctx, &s.lanes, func(o *opened) (err error) {
		out, err = o.store.Floors(ctx, o.conn, lane, streams)
		return err
	})
	return out, err
}

// PlanWindows implements sdk.RecoveryStore.
func (s *Sink) PlanWindows(ctx context.Context, lane string, w []sdk.RecoveryWindow) (out []sdk.RecoveryWindow, err error) {
	err = s.call(ctx, &s.lanes, func(o *opened) (err error) {
		out, err = o.store.PlanWindows(ctx, o.conn, lane, w)
		return err
	})
	return out, err
}

// Windows implements sdk.RecoveryStore.
func (s *Sink) Windows(ctx context.Context, lane string) (out []sdk.RecoveryWindow, err error) {
	err = s.call(ctx, &s.lanes, func(o *opened) (err error) {
		out, err = o.store.Windows(ctx, o.conn, lane)
		return err
	})
	return out, err
}

// ClaimWindow implements sdk.RecoveryStore.
func (s *Sink) ClaimWindow(ctx context.Context, c sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	got, err := s.ClaimWindows(ctx, []sdk.WindowClaim{c})
	if len(got) == 0 {
		return nil, err
	}
	return &got[0], err
}

// ClaimWindows implements sdk.BulkStore.
func (s *Sink) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) (out []sdk.RecoveryWindow, err error) {
	if len(claims) == 0 {
		return nil, nil
	}
	err = s.call(ctx, &s.lanes, func(o *opened) (err error) {
		out, err = o.store.ClaimWindows(ctx, o.conn, claims)
		return err
	})
	return out, err
}

// RenewWindow implements sdk.RecoveryStore.
func (s *Sink) RenewWindow(ctx context.Context, id, fence uint64, ttl time.Duration) (version uint64, err error) {
	err = s.call(ctx, &s.lanes, func(o *opened) (err error) {
		version, err = o.store.RenewWindows(ctx, o.conn, []sdk.WindowLease{{ID: id, Fence: fence}}, ttl)
		return err
	})
	return version, err
}

// RenewWindows implements sdk.BulkStore.
func (s *Sink) RenewWindows(ctx context.Context, leases []sdk.WindowLease, ttl time.Duration) error {
	return s.call(ctx, &s.lanes, func(o *opened) error {
		_, err := o.store.RenewWindows(ctx, o.conn, leases, ttl)
		return err
	})
}

// CompleteWindows implements sdk.BulkStore.
func (s *Sink) CompleteWindows(ctx context.Context, completions []sdk.WindowCompletion) error {
	return s.call(ctx, &s.lanes, func(o *opened) error {
		_, err := o.store.CompleteWindows(ctx, o.conn, completions)
		return err
	})
}

// CompleteWindow implements sdk.RecoveryStore.
func (s *Sink) CompleteWindow(ctx context.Context, c sdk.WindowCompletion) error {
	return s.call(ctx, &s.lanes, func(o *opened) error { return o.store.CompleteWindow(ctx, o.conn, c) })
}
