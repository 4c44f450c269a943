package recovery

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
)

// watchedLease is a lease whose expiry this worker times itself.
type watchedLease struct {
	version uint64
	since   time.Time
}

// claim leases a free window. A lease that has not been renewed for a full TTL also
// counts as free, because the store may have no clock, or one that was set back.
func (r *Worker) claim(ctx context.Context) (*sdk.RecoveryWindow, error) {
	c := sdk.WindowClaim{Lane: r.cfg.Lane, Holder: r.cfg.Owner, TTL: r.cfg.LeaseTTL}
	faultpoint.Hit("claim")
	w, err := r.cfg.Store.ClaimWindow(ctx, c)
	if err != nil && ctx.Err() == nil && r.canDoWithout(err) {
		return nil, nil
	}
	if err != nil || w != nil {
		return w, err
	}
	windows, err := r.cfg.Store.Windows(ctx, r.cfg.Lane)
	if err != nil {
		return nil, err
	}
	r.watchLeases(windows)
	r.dropLostClaims(windows)
	r.waitForLease(windows)
	for _, id := range slices.Sorted(maps.Keys(r.watched)) { // the oldest window first
		seen := r.watched[id]
		if time.Since(seen.since) < r.cfg.LeaseTTL {
			continue
		}
		c.ID, c.LeaseVersion = id, seen.version
		if got, err := r.cfg.Store.ClaimWindow(ctx, c); err != nil || got != nil {
			return got, err
		}
	}
	return nil, nil
}

// canDoWithout reports whether a refused claim is harmless. A Parquet directory
// lets only one host claim, which is enough as long as that one keeps up.
func (r *Worker) canDoWithout(refusal error) bool {
	if r.Backlog().isEmpty() {
		r.completeAt = time.Now()
	}
	return sdk.KindOf(refusal) == sdk.KindRetryable && time.Since(r.completeAt) < r.cfg.LeaseTTL
}

// watchLeases tracks the last renewal of each lease that the store will not expire
// in time.
func (r *Worker) watchLeases(windows []sdk.RecoveryWindow) {
	seen := map[uint64]watchedLease{}
	for _, w := range windows {
		if w.State != sdk.WindowClaimed || w.Lease != sdk.NoClock && w.Lease <= r.cfg.LeaseTTL {
			continue
		}
		was, ok := r.watched[w.ID]
		if !ok || was.version != w.LeaseVersion {
			was = watchedLease{w.LeaseVersion, time.Now()}
		}
		seen[w.ID] = was
	}
	r.watched = seen
}

// underLease keeps the leases while work runs, and ends it once one is lost.
func (r *Worker) underLease(ctx context.Context, ws []sdk.RecoveryWindow, work func(context.Context) error) error {
	life, cancel := context.WithCancelCause(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() { r.keepLeases(life, ws, cancel) })
	defer renewing.Wait()
	defer cancel(nil)
	r.steady = false
	err := work(life)
	if err != nil {
		r.Close(ctx) // what is unanswered may still land; the next try looks again
	}
	return err
}

func (r *Worker) keepLeases(ctx context.Context, ws []sdk.RecoveryWindow, lost context.CancelCauseFunc) {
	last := time.Now()
	for sinksession.Pause(ctx, r.cfg.LeaseTTL/3) {
		switch err := r.renew(ctx, ws); {
		case err == nil:
			last = time.Now()
		case sdk.KindOf(err) == sdk.KindFenced || time.Since(last) > r.cfg.LeaseTTL:
			lost(errLeaseLost)
			return
		}
	}
}

func (r *Worker) renew(ctx context.Context, ws []sdk.RecoveryWindow) error {
	if len(ws) == 1 {
		_, err := r.cfg.Store.RenewWindow(ctx, ws[0].ID, ws[0].Fence, r.cfg.LeaseTTL)
		return err
	}
	leases := make([]sdk.WindowLease, len(ws))
	for i, w := range ws {
		leases[i] = sdk.WindowLease{ID: w.ID, Fence: w.Fence}
	}
	return r.cfg.Bulk.RenewWindows(ctx, leases, r.cfg.LeaseTTL)
}

// releaseTimeout limits how long an unreachable store can delay the end of a run.
const releaseTimeout = 2 * time.Second

// Leave closes the session and releases the windows that this worker failed to
// rebuild. Their leases pace retries while it runs, but would only delay the next
// run. Leave works after ctx has ended. It must not run concurrently with Run or
// Once.
func (r *Worker) Leave(ctx context.Context) {
	r.Close(ctx)
	r.waitFor("", time.Time{})
	ctx, cancel := context.WithTimeout(grace.Detach(ctx), releaseTimeout)
	defer cancel()
	if err := r.giveBack(ctx); err != nil {
		r.log.Info("could not give back recovery windows; they are free when their leases end", "lease", r.cfg.LeaseTTL, "error", err)
	}
}

func (r *Worker) giveBack(ctx context.Context) error {
	var undone []sdk.WindowCompletion
	for _, id := range slices.Sorted(maps.Keys(r.claimed)) {
		undone = append(undone, sdk.WindowCompletion{ID: id, Fence: r.claimed[id]})
	}
	if len(undone) > 1 && r.cfg.Bulk != nil && r.cfg.Bulk.CompleteWindows(ctx, undone) == nil {
		clear(r.claimed)
		return nil
	}
	for _, c := range undone {
		if err := r.cfg.Store.CompleteWindow(ctx, c); err != nil && sdk.KindOf(err) != sdk.KindFenced {
			return err
		}
		delete(r.claimed, c.ID)
	}
	return nil
}

// dropLostClaims forgets the claims that others have taken over or completed.
func (r *Worker) dropLostClaims(windows []sdk.RecoveryWindow) {
	still := map[uint64]uint64{}
	for _, w := range windows {
		if fence, ok := r.claimed[w.ID]; ok && fence == w.Fence && w.State == sdk.WindowClaimed {
			still[w.ID] = fence
		}
	}
	r.claimed = still
}
