package ledger

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// ClaimWindows leases those of the named windows that are free.
func (tx *Tx) ClaimWindows(claims []sdk.WindowClaim) (out []sdk.RecoveryWindow, _ error) {
	for _, c := range claims {
		w, err := tx.ClaimWindow(c)
		if err != nil {
			return nil, err
		}
		if w != nil {
			out = append(out, *w)
		}
	}
	return out, nil
}

// RenewWindows gives leases their full time again.
func (tx *Tx) RenewWindows(leases []sdk.WindowLease, ttl time.Duration) error {
	for _, l := range leases {
		if _, err := tx.RenewWindow(l.ID, l.Fence, ttl); err != nil {
			return err
		}
	}
	return nil
}

// CompleteWindows ends the leases that are not fenced. raw is as in [Tx.CompleteAgainst].
func (tx *Tx) CompleteWindows(completions []sdk.WindowCompletion, raw func(sdk.Stream) *coverage.Set) error {
	for _, c := range completions {
		w, fenced := tx.leased(c.ID, c.Fence)
		if fenced != nil {
			continue
		}
		if err := tx.CompleteAgainst(c, raw(w.Stream)); err != nil {
			return err
		}
	}
	return nil
}

// ClaimWindows is for an sdk.BulkStore.
func (s Store) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) ([]sdk.RecoveryWindow, error) {
	return answer(ctx, s, true, func(tx *Tx) ([]sdk.RecoveryWindow, error) { return tx.ClaimWindows(claims) })
}

// RenewWindows is for an sdk.BulkStore.
func (s Store) RenewWindows(ctx context.Context, leases []sdk.WindowLease, ttl time.Duration) error {
	return s(ctx, true, func(tx *Tx) error { return tx.RenewWindows(leases, ttl) })
}

// CompleteWindows is for an sdk.BulkStore.
func (s Store) CompleteWindows(ctx context.Context, completions []sdk.WindowCompletion) error {
	return s(ctx, true, func(tx *Tx) error {
		return tx.CompleteWindows(completions, func(s sdk.Stream) *coverage.Set { return &tx.Raw(s).Set })
	})
}
