package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// rebuildLeased rebuilds a window under its lease.
func (r *Worker) rebuildLeased(ctx context.Context, w *sdk.RecoveryWindow) error {
	if r.blocked(w.Stream) {
		return nil
	}
	life, cancel := context.WithCancelCause(ctx)
	renewed := make(chan struct{})
	go func() {
		defer close(renewed)
		r.renew(life, w, cancel)
	}()
	defer func() {
		cancel(nil)
		<-renewed
	}()
	err := r.rebuild(life, w)
	if err != nil {
		r.Close(ctx) // what is unanswered may still land; the next try looks again
	}
	if errors.Is(err, errLeaseLost) || sdk.KindOf(err) == sdk.KindFenced {
		r.log.Info("another host has the window", "stream", w.Stream.String(), "from", w.From, "next", w.Next)
		return nil
	}
	if err != nil {
		return fmt.Errorf("rebuild [%d,%d) of %s: %w", w.From, w.Next, w.Stream, err)
	}
	return nil
}

func (r *Worker) blocked(s sdk.Stream) bool { return r.cfg.Blocked != nil && r.cfg.Blocked(s) }

// rebuild rereads coverage under the lease, delivers what is still missing, and
// completes the window.
func (r *Worker) rebuild(ctx context.Context, w *sdk.RecoveryWindow) error {
	known, _, err := readCoverage(ctx, r.cfg.Store, r.cfg.Lane, []sdk.Stream{w.Stream})
	if err != nil {
		return err
	}
	k := &known[0]
	if r.cfg.InOrder != nil {
		return r.follow(ctx, w, k)
	}
	hull := coverage.Interval{From: w.From, Next: w.Next}
	o := Options{Within: hull, RetrySetAside: w.RetrySetAside}
	before, todo := positions(k.Lane.HeldWithin(hull)), k.Missing(o)
	var late bool
	var refused []coverage.Interval
	if len(todo) > 0 {
		refused, err = r.searcher.deliver(ctx, w, todo, k.SetAside)
		if late = errors.Is(err, errOutOfTime); err != nil && !late && !errors.Is(err, errRefused) {
			return err
		}
	}
	return r.complete(ctx, w, before, late, refused)
}

// complete ends the lease and reports what is done: positions that the lane holds or
// has set aside (in a retry, only those rejected again), and raw's voids other than
// pruned ones.
//
// A window that made no progress despite having time keeps its lease until that
// expires. Otherwise it would be claimed again immediately.
func (r *Worker) complete(ctx context.Context, w *sdk.RecoveryWindow, before int64, late bool, refused []coverage.Interval) error {
	known, _, err := readCoverage(ctx, r.cfg.Store, r.cfg.Lane, []sdk.Stream{w.Stream})
	if err != nil {
		return err
	}
	k := &known[0]
	hull := coverage.Interval{From: w.From, Next: w.Next}
	lost := k.Unrecoverable(Options{Within: hull})
	done := k.Lane.Clone()
	for _, i := range k.finallySetAside(w, refused) {
		done.AddHeld(i)
	}
	for _, v := range k.Raw.Voids() {
		if v.Reason != coverage.Pruned {
			done.AddHeld(v.Interval)
		}
	}
	settled := done.Clone()
	for _, i := range lost {
		settled.AddHeld(i)
	}
	if left := settled.Missing(hull); len(left) > 0 && !late && positions(k.Lane.HeldWithin(hull)) == before {
		r.log.Warn("nothing could be done for a window; it waits until its lease is over", "stream", w.Stream.String(),
			"from", left[0].From, "next", left[len(left)-1].Next, "lease", r.cfg.LeaseTTL)
		return nil
	}
	faultpoint.Hit("complete")
	err = r.cfg.Store.CompleteWindow(ctx, sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Done: doneOf(done, hull), Unrecoverable: lost})
	if err == nil {
		delete(r.claimed, w.ID)
	}
	if sdk.KindOf(err) == sdk.KindRejected { // coverage was retracted meanwhile because the sink lost data
		return sdk.Errorf(sdk.KindRetryable, "complete window", "%w", err)
	}
	return err
}

// finallySetAside returns the set-aside positions that need not keep w open. In a
// retry, these are the ones that were rejected again or are no longer in raw.
func (k *Known) finallySetAside(w *sdk.RecoveryWindow, refused []coverage.Interval) []coverage.Interval {
	if !w.RetrySetAside {
		return k.SetAside
	}
	out := slices.Clone(refused)
	for _, i := range k.SetAside {
		out = append(out, k.Raw.Missing(i)...)
	}
	return out
}
