package ledger

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Store runs f in one transaction of a sink's target, and has committed it
// durably when it returns nil. It may call f again after a conflict. If write is
// false, f changes nothing.
//
// A sink that embeds a Store has all methods of sdk.RecoveryStore except Prune,
// which needs its rows: see [Tx.Prune].
type Store func(ctx context.Context, write bool, f func(*Tx) error) error

// answer returns f's result only if its transaction was committed.
func answer[T any](ctx context.Context, s Store, write bool, f func(*Tx) (T, error)) (T, error) {
	var out, none T
	if err := s(ctx, write, func(tx *Tx) (err error) { out, err = f(tx); return err }); err != nil {
		return none, err
	}
	return out, nil
}

// Acquire implements sdk.OffsetStore.
func (s Store) Acquire(ctx context.Context, owner string, streams []sdk.Stream) ([]sdk.Acquired, error) {
	return answer(ctx, s, true, func(tx *Tx) ([]sdk.Acquired, error) { return tx.Acquire(owner, streams) })
}

// Coverage implements sdk.OffsetStore.
func (s Store) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	return answer(ctx, s, false, func(tx *Tx) ([]sdk.StreamCoverage, error) { return tx.Coverage(lane, streams), nil })
}

// Cursors implements sdk.OffsetStore.
func (s Store) Cursors(ctx context.Context, streams []sdk.Stream) ([]sdk.Cursor, error) {
	return answer(ctx, s, false, func(tx *Tx) ([]sdk.Cursor, error) { return tx.Cursors(streams), nil })
}

// Record implements sdk.OffsetStore.
func (s Store) Record(ctx context.Context, lane string, records []sdk.CoverageRecord) error {
	return s(ctx, true, func(tx *Tx) error { return tx.Record(lane, records) })
}

// Streams implements sdk.RecoveryStore.
func (s Store) Streams(ctx context.Context) ([]sdk.Stream, error) {
	return answer(ctx, s, false, func(tx *Tx) ([]sdk.Stream, error) { return tx.Streams(), nil })
}

// Floors implements sdk.RecoveryStore.
func (s Store) Floors(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.Floors, error) {
	return answer(ctx, s, false, func(tx *Tx) ([]sdk.Floors, error) { return tx.Floors(lane, streams), nil })
}

// PlanWindows implements sdk.RecoveryStore.
func (s Store) PlanWindows(ctx context.Context, lane string, windows []sdk.RecoveryWindow) ([]sdk.RecoveryWindow, error) {
	return answer(ctx, s, true, func(tx *Tx) ([]sdk.RecoveryWindow, error) { return tx.PlanWindows(lane, windows) })
}

// Windows implements sdk.RecoveryStore.
func (s Store) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	return answer(ctx, s, false, func(tx *Tx) ([]sdk.RecoveryWindow, error) { return tx.Windows(lane), nil })
}

// ClaimWindow implements sdk.RecoveryStore.
func (s Store) ClaimWindow(ctx context.Context, c sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	return answer(ctx, s, true, func(tx *Tx) (*sdk.RecoveryWindow, error) { return tx.ClaimWindow(c) })
}

// RenewWindow implements sdk.RecoveryStore.
func (s Store) RenewWindow(ctx context.Context, id, fence uint64, ttl time.Duration) (uint64, error) {
	return answer(ctx, s, true, func(tx *Tx) (uint64, error) { return tx.RenewWindow(id, fence, ttl) })
}

// CompleteWindow implements sdk.RecoveryStore.
func (s Store) CompleteWindow(ctx context.Context, c sdk.WindowCompletion) error {
	return s(ctx, true, func(tx *Tx) error { return tx.CompleteWindow(c) })
}
