package plugintest

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

func (s *fakeSink) bendWindows(flaw string, edit func(*ledger.Window)) {
	s.bend(flaw, func(c *ledger.Change) {
		for i := range c.Windows {
			edit(&c.Windows[i])
		}
	})
}

func (s *fakeSink) PlanWindows(ctx context.Context, lane string, ws []sdk.RecoveryWindow) ([]sdk.RecoveryWindow, error) {
	s.bend("overplans", func(c *ledger.Change) { c.Windows = nil })
	s.bendAccounts("falsealarm", func(d *ledger.Delta) { d.Held = nil })
	return s.store().PlanWindows(ctx, lane, ws)
}

func (s *fakeSink) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	return s.store().Windows(ctx, lane)
}

func (s *fakeSink) ClaimWindow(ctx context.Context, c sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	s.bendWindows("double", func(w *ledger.Window) { w.Expires = time.Time{} })
	s.bendWindows("samefence", func(w *ledger.Window) { w.Fence = 0 })
	s.bendWindows("oldest", func(w *ledger.Window) {
		if w.State == sdk.WindowOpen && (c.ID == 0 || w.ID < c.ID) {
			c.ID, c.LeaseVersion = w.ID, w.LeaseVersion
		}
	})
	s.bendWindows("anyversion", func(w *ledger.Window) {
		if w.State == sdk.WindowOpen {
			c.LeaseVersion = w.LeaseVersion
		}
	})
	return s.store().ClaimWindow(ctx, c)
}

func (s *fakeSink) RenewWindow(ctx context.Context, id, fence uint64, ttl time.Duration) (uint64, error) {
	s.bendWindows("renewsany", func(w *ledger.Window) { fence = w.Fence })
	return s.store().RenewWindow(ctx, id, fence, ttl)
}

func (s *fakeSink) CompleteWindow(ctx context.Context, c sdk.WindowCompletion) error {
	s.bendWindows("completesany", func(w *ledger.Window) { c.Fence = w.Fence })
	s.bendAccounts("falsealarm", func(d *ledger.Delta) { d.Held = nil })
	if s.wrong("forgetslost") {
		c.Done, c.Unrecoverable = c.Unrecoverable, nil
	}
	return s.store().CompleteWindow(ctx, c)
}
