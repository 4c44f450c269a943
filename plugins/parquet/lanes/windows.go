package lanes

import (
	"context"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// PlanWindows implements sdk.RecoveryStore: one commit, however many.
func (s *Store) PlanWindows(ctx context.Context, lane string, ws []sdk.RecoveryWindow) ([]sdk.RecoveryWindow, error) {
	op := "plan windows of lane " + lane
	for _, w := range ws {
		if err := footer.CheckStream(w.Stream); err != nil {
			return nil, sdk.Errorf(sdk.KindOf(err), op, "%w", err)
		}
	}
	var out []sdk.RecoveryWindow
	err := s.change(ctx, op, func(tx *ledger.Tx) (err error) {
		out, err = tx.PlanWindows(lane, ws)
		return err
	})
	faultpoint.Hit("plan")
	if err != nil {
		return nil, err
	}
	return out, nil
}

// Windows implements sdk.RecoveryStore.
func (s *Store) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	var out []sdk.RecoveryWindow
	err := s.read(ctx, "list windows of lane "+lane, func(st *state) {
		out = st.begin().Windows(lane)
	})
	return out, err
}

// ClaimWindow implements sdk.RecoveryStore. There is no clock here: a window
// that somebody has is given only to who names the version of its lease.
func (s *Store) ClaimWindow(ctx context.Context, c sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	got, err := s.ClaimWindows(ctx, []sdk.WindowClaim{c})
	if len(got) == 0 {
		return nil, err
	}
	return &got[0], nil
}

// ClaimWindows implements sdk.BulkStore: one commit, however many.
func (s *Store) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) (out []sdk.RecoveryWindow, _ error) {
	if len(claims) == 0 {
		return nil, nil
	}
	op := "claim window of lane " + claims[0].Lane
	if err := s.beRecoveryHost(ctx, op, claims[0].Holder); err != nil {
		return nil, err
	}
	err := s.change(ctx, op, func(tx *ledger.Tx) (err error) {
		out, err = tx.ClaimWindows(claims)
		return err
	})
	faultpoint.Hit("claim")
	if err != nil {
		return nil, err
	}
	return out, nil
}

// RenewWindow implements sdk.RecoveryStore. How long the lease is to last is
// the business of whoever watches it.
func (s *Store) RenewWindow(ctx context.Context, id, fence uint64) (version uint64, err error) {
	err = s.change(ctx, "renew window", func(tx *ledger.Tx) (err error) {
		version, err = tx.RenewWindow(id, fence, 0)
		return err
	})
	return version, err
}

// CompleteWindow implements sdk.RecoveryStore. raw tells what raw holds of the
// window's stream, read after the work was done.
func (s *Store) CompleteWindow(ctx context.Context, c sdk.WindowCompletion, raw func(sdk.Stream) *coverage.Set) error {
	err := s.change(ctx, "complete window", func(tx *ledger.Tx) error {
		w, _ := s.st.Window(c.ID)
		return tx.CompleteAgainst(c, raw(w.Stream))
	})
	faultpoint.Hit("complete")
	return err
}

// RenewWindows implements sdk.BulkStore.
func (s *Store) RenewWindows(ctx context.Context, leases []sdk.WindowLease) error {
	return s.change(ctx, "renew windows", func(tx *ledger.Tx) error { return tx.RenewWindows(leases, 0) })
}

// CompleteWindows implements sdk.BulkStore. raw is as for CompleteWindow.
func (s *Store) CompleteWindows(ctx context.Context, cs []sdk.WindowCompletion, raw func(sdk.Stream) *coverage.Set) error {
	err := s.change(ctx, "complete windows", func(tx *ledger.Tx) error { return tx.CompleteWindows(cs, raw) })
	faultpoint.Hit("complete")
	return err
}

// StreamsOf returns the streams of those windows that exist.
func (s *Store) StreamsOf(ctx context.Context, cs []sdk.WindowCompletion) (out []sdk.Stream, err error) {
	err = s.read(ctx, "look for window", func(st *state) {
		out = nil
		for _, c := range cs {
			if w, found := st.Window(c.ID); found {
				out = append(out, w.Stream)
			}
		}
	})
	return out, err
}
