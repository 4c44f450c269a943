package recovery

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Windows of different streams may be rebuilt as a group, with the calls and the flush
// that one would take. A group handles no trouble: it gives back what it did not
// finish, and the next group of those windows is smaller (see company.go). Searching
// and waiting are left to windows that are alone.

// rebuildGroup delivers what the windows lack, and ends all their leases.
func (r *Worker) rebuildGroup(ctx context.Context, ws []sdk.RecoveryWindow) error {
	d := r.newDelivery(time.Now().Add(r.cfg.WindowDuration))
	err := r.underLease(ctx, ws, func(ctx context.Context) error { return r.deliverGroup(ctx, d, ws) })
	if errors.Is(err, errLeaseLost) { // of one window; the others are given back
		err = nil
	}
	err = errors.Join(err, r.completeGroup(ctx, d, ws))
	if d.late && err == nil {
		r.steady = true
		return nil
	}
	for _, w := range ws {
		r.strikes[w.ID]++ // those of finished windows are forgotten with them
	}
	return err
}

func (r *Worker) deliverGroup(ctx context.Context, d *delivery, ws []sdk.RecoveryWindow) error {
	known, err := r.readCoverageOf(ctx, ws...)
	if err == nil {
		err = d.load(ctx, ws, known)
	}
	if err != nil || len(d.legs) == 0 {
		return err
	}
	err = d.run(ctx)
	if d.tookRecords {
		r.searcher.health.noteSuccess()
	}
	if d.late = errors.Is(err, errOutOfTime); d.late || errors.Is(err, errRefused) {
		return nil
	}
	if err != nil && d.sessionDied(ctx, err) {
		r.searcher.health.noteFailure(nil)
		return d.ses.awaitCause(ctx)
	}
	return err
}

// load adds a leg for each window that lacks something.
func (d *delivery) load(ctx context.Context, ws []sdk.RecoveryWindow, known []Known) error {
	if d.r.cfg.InOrder != nil {
		return d.loadInOrder(ctx, ws, known)
	}
	for i := range ws {
		if todo := known[i].lacks(&ws[i]); len(todo) > 0 {
			d.add(&ws[i], todo)
		}
	}
	return nil
}

// completeGroup reopens what is left of the windows, even without progress.
func (r *Worker) completeGroup(ctx context.Context, d *delivery, ws []sdk.RecoveryWindow) error {
	known, err := r.readCoverageOf(ctx, ws...)
	if err != nil {
		return err
	}
	completions, finished := make([]sdk.WindowCompletion, len(ws)), true
	for i := range ws {
		var left []coverage.Interval
		completions[i], left = known[i].completion(&ws[i], d.refused(&known[i]))
		finished = finished && len(left) == 0
	}
	faultpoint.Hit("complete")
	return r.completed(r.cfg.Bulk.CompleteWindows(ctx, completions), finished, ws...)
}

// refused returns the positions of k's stream that a retry need not send again.
func (d *delivery) refused(k *Known) []coverage.Interval {
	if d.r.cfg.InOrder != nil {
		return k.SetAside
	}
	if l := d.byStream[k.Stream]; l != nil {
		return l.refused
	}
	return nil
}
