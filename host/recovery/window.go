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

// rebuildLeased rebuilds the windows of a claim, and returns how many it worked on.
func (r *Worker) rebuildLeased(ctx context.Context, ws []sdk.RecoveryWindow) (int, error) {
	defer func() { r.unchecked = true }()
	for _, w := range ws {
		r.claimed[w.ID] = w.Fence
	}
	if len(ws) > 1 {
		return r.rebuildGroup(ctx, ws), nil
	}
	return 1, r.rebuildAlone(ctx, &ws[0])
}

func (r *Worker) rebuildAlone(ctx context.Context, w *sdk.RecoveryWindow) error {
	if r.blocked(w.Stream) {
		return nil
	}
	err := r.underLease(ctx, []sdk.RecoveryWindow{*w}, func(ctx context.Context) error { return r.rebuild(ctx, w) })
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
	known, err := r.readCoverageOf(ctx, *w)
	if err != nil {
		return err
	}
	k := &known[0]
	if r.cfg.InOrder != nil {
		return r.follow(ctx, w, known)
	}
	before, todo := positions(k.Lane.HeldWithin(extent(w))), k.lacks(w)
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

func extent(w *sdk.RecoveryWindow) coverage.Interval {
	return coverage.Interval{From: w.From, Next: w.Next}
}

// lacks returns what is to be delivered of w.
func (k *Known) lacks(w *sdk.RecoveryWindow) []coverage.Interval {
	return k.Missing(Options{Within: extent(w), RetrySetAside: w.RetrySetAside})
}

// complete ends the lease and reports what is done.
//
// A window that made no progress despite having time keeps its lease until that
// expires. Otherwise it would be claimed again immediately.
func (r *Worker) complete(ctx context.Context, w *sdk.RecoveryWindow, before int64, late bool, refused []coverage.Interval) error {
	known, err := r.readCoverageOf(ctx, *w)
	if err != nil {
		return err
	}
	c, left := known[0].completion(w, refused)
	if len(left) > 0 && !late && positions(known[0].Lane.HeldWithin(extent(w))) == before {
		r.log.Warn("nothing could be done for a window; it waits until its lease is over", "stream", w.Stream.String(),
			"from", left[0].From, "next", left[len(left)-1].Next, "lease", r.cfg.LeaseTTL)
		return errStalled
	}
	faultpoint.Hit("complete")
	return r.completed(r.cfg.Store.CompleteWindow(ctx, c), len(left) == 0, *w)
}

// completed takes the store's answer to a completion.
func (r *Worker) completed(err error, finished bool, ws ...sdk.RecoveryWindow) error {
	if sdk.KindOf(err) == sdk.KindRejected { // coverage was retracted meanwhile because the sink lost data
		return sdk.Errorf(sdk.KindRetryable, "complete window", "%w", err)
	}
	if err != nil {
		return err
	}
	for _, w := range ws {
		delete(r.claimed, w.ID)
	}
	r.steady = finished
	return nil
}

// completion says what is done of w: positions that the lane holds or has set aside
// (in a retry, only those rejected again), and raw's voids other than pruned ones. left
// is what is neither done nor lost.
func (k *Known) completion(w *sdk.RecoveryWindow, refused []coverage.Interval) (_ sdk.WindowCompletion, left []coverage.Interval) {
	done := k.Lane.Clone()
	for _, i := range k.finallySetAside(w, refused) {
		done.AddHeld(i)
	}
	for _, v := range k.Raw.Voids() {
		if v.Reason != coverage.Pruned {
			done.AddHeld(v.Interval)
		}
	}
	lost := k.Unrecoverable(Options{Within: extent(w)})
	return sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Done: doneOf(done, extent(w)), Unrecoverable: lost}, without(done.Missing(extent(w)), heldSet(lost))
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
