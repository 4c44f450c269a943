package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Checker returns a function that corrects a lane's coverage by what its sink holds, and
// raises an alarm about a loss. It returns nil if the sink cannot report what it holds.
func Checker(store sdk.RecoveryStore, lane string, sink sdk.Sink, caps sdk.Capabilities, alarm func(string)) func(context.Context) error {
	own, ok := sdk.InventoryOf(sink)
	if !ok || !caps.OwnCoverage {
		return nil
	}
	return func(ctx context.Context) error {
		lost, streams, err := comparison{store, lane, own, caps.Typed() || caps.Upserts}.correct(ctx)
		if lost > 0 {
			alarm(fmt.Sprintf("sink %q no longer holds %d positions of %d streams that it had confirmed: its table or directory was emptied, restored to an older state or replaced. What raw still has of them is rebuilt",
				lane, lost, streams))
		}
		return err
	}
}

// CheckEvery is the interval between checks of a healthy sink.
const CheckEvery = 10 * time.Minute

// checkIfDue runs Config.Check unless it succeeded recently.
func (r *Worker) checkIfDue(ctx context.Context) error {
	if r.cfg.Check == nil || !r.checkedAt.IsZero() && time.Since(r.checkedAt) < CheckEvery {
		return nil
	}
	err := r.cfg.Check(ctx)
	if err == nil {
		r.checkedAt = time.Now()
		r.mu.Lock()
		defer r.mu.Unlock()
		r.backlog.Unreached = false
	}
	return err
}
