package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Check corrects a lane's coverage by what its sink holds, and counts the positions that it has lost.
type Check func(context.Context) (lost int64, err error)

// Checker returns a Check that raises an alarm about a loss, or nil if the sink cannot
// report what it holds.
func Checker(store sdk.RecoveryStore, lane string, sink sdk.Sink, caps sdk.Capabilities, alarm func(string)) Check {
	own, ok := sdk.InventoryOf(sink)
	if !ok || !caps.OwnCoverage {
		return nil
	}
	return func(ctx context.Context) (int64, error) {
		lost, streams, err := comparison{store, lane, own, caps.Typed() || caps.Upserts}.correct(ctx)
		if lost > 0 {
			alarm(fmt.Sprintf("sink %q no longer holds %d positions of %d streams that it had confirmed: its table or directory was emptied, restored to an older state or replaced. What raw still has of them is rebuilt",
				lane, lost, streams))
		}
		return lost, err
	}
}

// CheckEvery is the interval between checks of a healthy sink.
const CheckEvery = 10 * time.Minute

// CheckIfDue runs Config.Check unless it succeeded recently.
func (r *Worker) CheckIfDue(ctx context.Context) error {
	if r.cfg.Check == nil || !r.checkedAt.IsZero() && time.Since(r.checkedAt) < CheckEvery {
		return nil
	}
	_, err := r.check(ctx)
	return err
}

func (r *Worker) check(ctx context.Context) (lost int64, err error) {
	if lost, err = r.cfg.Check(ctx); err != nil {
		r.checkedAt = time.Time{}
		return lost, err
	}
	r.checkedAt, r.unchecked = time.Now(), false
	r.mu.Lock()
	defer r.mu.Unlock()
	r.backlog.Unreached = false
	return lost, nil
}

// maxRelapses ends a run whose sink loses whatever it is sent.
const maxRelapses = 3

// Confirm is for a caller that finds nothing missing and is about to say so. If the sink was
// sent anything since its last check, it is checked again: a failover between two windows
// fails neither. false: call Once again, which rebuilds a loss or repeats a failed check.
func (r *Worker) Confirm(ctx context.Context) (bool, error) {
	if r.cfg.Check == nil || !r.unchecked {
		return true, nil
	}
	r.Close(ctx) // the check may need its connection
	lost, err := r.check(ctx)
	if lost > 0 {
		if r.relapses++; r.relapses == maxRelapses {
			return false, fmt.Errorf("sink %q has lost rows after each of %d rebuilds; find what empties or replaces it, and run this again", r.cfg.Lane, maxRelapses)
		}
	}
	return lost == 0 && err == nil, nil
}
