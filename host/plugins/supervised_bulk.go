package plugins

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

// withBulk calls f with the current process. It requires the capability bulk.
func (s *Supervisor) withBulk(ctx context.Context, f func(sdk.BulkStore) error) error {
	return supervisedStore{s}.with(ctx, func(st sdk.OffsetStore) error { return f(st.(sdk.BulkStore)) })
}

func (r supervisedRecovery) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) (out []sdk.RecoveryWindow, err error) {
	err = r.s.withBulk(ctx, func(b sdk.BulkStore) (err error) { out, err = b.ClaimWindows(ctx, claims); return })
	return out, err
}

func (r supervisedRecovery) RenewWindows(ctx context.Context, leases []sdk.WindowLease, ttl time.Duration) error {
	return r.s.withBulk(ctx, func(b sdk.BulkStore) error { return b.RenewWindows(ctx, leases, ttl) })
}

func (r supervisedRecovery) CompleteWindows(ctx context.Context, completions []sdk.WindowCompletion) error {
	return r.s.withBulk(ctx, func(b sdk.BulkStore) error { return b.CompleteWindows(ctx, completions) })
}

func (r supervisedRecovery) ReplayWindows(ctx context.Context, windows []sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, err error) {
	err = r.s.withBulk(ctx, func(b sdk.BulkStore) (err error) { read, err = b.ReplayWindows(ctx, windows, f); return })
	return read, err
}
