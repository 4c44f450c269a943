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

// groupAttempts is how often a group sends a refused batch. A typed sink may need the
// second to get the payloads.
const groupAttempts = 2

// groupBatches bounds a group's unanswered batches. A graceful stop waits for them, and
// each may cost the sink as much as creating a table.
const groupBatches = 128

// rebuildGroup delivers what the windows lack, and ends all their leases. It only logs a
// failure: the window at fault reports it once it is alone. The result counts the
// windows that it finished, and is at least one.
func (r *Worker) rebuildGroup(ctx context.Context, ws []sdk.RecoveryWindow) (windows int) {
	d := r.newDelivery(time.Now().Add(r.cfg.WindowDuration))
	d.attempts = min(d.attempts, groupAttempts)
	err := r.underLease(ctx, ws, func(ctx context.Context) error { return r.deliverGroup(ctx, d, ws) })
	if err == nil && r.completeUnread(ctx, d, ws) {
		return len(ws)
	}
	left, completeErr := r.completeGroup(ctx, d, ws)
	windows = max(len(ws)-len(left), 1)
	if d.late && completeErr == nil {
		r.steady = true
		return windows
	}
	for _, w := range left {
		r.smaller[w.ID] = max(len(left)/16, 1)
	}
	if err = errors.Join(err, completeErr); err != nil && ctx.Err() == nil {
		r.checkedAt = time.Time{}
		r.log.Warn("windows could not be rebuilt together; going on with fewer", "windows", len(ws), "left", len(left), "error", err)
	}
	return windows
}

func (r *Worker) deliverGroup(ctx context.Context, d *delivery, ws []sdk.RecoveryWindow) error {
	var err error
	if d.known, err = r.readCoverageOf(ctx, ws...); err == nil {
		err = d.load(ctx, ws, d.known)
	}
	if err != nil || len(d.legs) == 0 {
		return err
	}
	err = d.run(ctx)
	if d.tookRecords {
		r.searcher.health.noteSuccess()
	}
	if d.late = errors.Is(err, errOutOfTime); d.late {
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

// completeUnread completes the windows if what d has recorded finishes them all, and
// reports whether it did. That saves reading their coverage again, which the store checks anyway.
func (r *Worker) completeUnread(ctx context.Context, d *delivery, ws []sdk.RecoveryWindow) bool {
	for _, k := range d.known {
		if l := d.byStream[k.Stream]; l != nil {
			k.Lane.Merge(&l.covered)
		}
	}
	completions, unfinished := d.completions(ws, d.known)
	if len(unfinished) > 0 {
		return false
	}
	faultpoint.Hit("complete")
	return r.completed(r.cfg.Bulk.CompleteWindows(ctx, completions), true, ws...) == nil
}

// completeGroup reopens what is left of the windows, even without progress, and returns
// those that are not finished.
func (r *Worker) completeGroup(ctx context.Context, d *delivery, ws []sdk.RecoveryWindow) ([]sdk.RecoveryWindow, error) {
	known, err := r.readCoverageOf(ctx, ws...)
	if err != nil {
		return ws, err
	}
	completions, unfinished := d.completions(ws, known)
	faultpoint.Hit("complete")
	if err := r.completed(r.cfg.Bulk.CompleteWindows(ctx, completions), len(unfinished) == 0, ws...); err != nil {
		return ws, err
	}
	return unfinished, nil
}

func (d *delivery) completions(ws []sdk.RecoveryWindow, known []Known) (all []sdk.WindowCompletion, unfinished []sdk.RecoveryWindow) {
	for i, w := range ws {
		c, left := known[i].completion(&w, d.refused(&known[i]))
		if all = append(all, c); len(left) > 0 {
			unfinished = append(unfinished, w)
		}
	}
	return all, unfinished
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
