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

// check gives up at a stop, which waits only for what was sent.
func (r *Worker) check(ctx context.Context) (lost int64, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-r.cfg.Stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	if lost, err = r.cfg.Check(ctx); lost > 0 && r.unchecked {
		r.relapses++
	}
	if err == nil {
		r.noteChecked()
	}
	return lost, err
}

func (r *Worker) noteChecked() {
	r.checkedAt, r.unchecked = time.Now(), false
	r.mu.Lock()
	defer r.mu.Unlock()
	r.backlog.Unreached = false
}
