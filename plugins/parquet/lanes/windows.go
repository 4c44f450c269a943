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
	op := "claim window of lane " + c.Lane
	if err := s.beRecoveryHost(ctx, op, c.Holder); err != nil {
		return nil, err
	}
	var out *sdk.RecoveryWindow
	err := s.change(ctx, op, func(tx *ledger.Tx) (err error) {
		out, err = tx.ClaimWindow(c)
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

// CompleteWindow implements sdk.RecoveryStore. raw is what raw holds of the
// window's stream, read after the work was done.
func (s *Store) CompleteWindow(ctx context.Context, c sdk.WindowCompletion, raw *coverage.Set) error {
	err := s.change(ctx, "complete window", func(tx *ledger.Tx) error { return tx.CompleteAgainst(c, raw) })
	faultpoint.Hit("complete")
	return err
}

// Stream returns the stream of a window; false: there is no such window.
func (s *Store) Stream(ctx context.Context, id uint64) (_ sdk.Stream, found bool, err error) {
	var w ledger.Window
	err = s.read(ctx, "look for window", func(st *state) { w, found = st.Window(id) })
	return w.Stream, found, err
}
