package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Checker returns a function that retracts coverage which the lane's sink has lost,
// and raises an alarm about it. It returns nil if the sink cannot report what it
// holds.
func Checker(store sdk.RecoveryStore, lane string, sink sdk.Sink, caps sdk.Capabilities, alarm func(string)) func(context.Context) error {
	own, ok := sdk.InventoryOf(sink)
	if !ok || !caps.OwnCoverage {
		return nil
	}
	return func(ctx context.Context) error {
		lost, streams, err := retractLost(ctx, store, lane, own)
		if lost > 0 {
			alarm(fmt.Sprintf("sink %q no longer holds %d positions of %d streams that it had confirmed: its table or directory was emptied, restored to an older state or replaced. What raw still has of them is rebuilt",
				lane, lost, streams))
		}
		return err
	}
}

// retractLost removes recorded coverage that the sink no longer holds, say because
// its table was emptied, so that it gets rebuilt. It returns the number of positions
// and streams affected.
//
// The store is read first: everything in it was durable by then, so the sink can
// lack it only through loss. If a position is recorded again while it is being
// retracted, coverage merely lags and the row is sent twice.
func retractLost(ctx context.Context, store sdk.RecoveryStore, lane string, sink sdk.Inventory) (lost int64, streams int, _ error) {
	for page, err := range sdk.StreamPages(ctx, store, sdk.StreamQuery{Limit: pageStreams}) {
		if err != nil {
			return lost, streams, fmt.Errorf("list streams: %w", err)
		}
		records, err := retractLostOf(ctx, store, lane, sink, page)
		if err != nil {
			return lost, streams, err
		}
		for _, r := range records {
			lost, streams = lost+positions(r.Lost), streams+1
		}
	}
	return lost, streams, nil
}

func retractLostOf(ctx context.Context, store sdk.RecoveryStore, lane string, sink sdk.Inventory, streams []sdk.Stream) ([]sdk.CoverageRecord, error) {
	recorded, err := store.Coverage(ctx, lane, streams)
	if err != nil {
		return nil, fmt.Errorf("read coverage of lane %s: %w", lane, err)
	}
	own, err := sink.Held(ctx, streams)
	if err != nil {
		return nil, fmt.Errorf("ask sink %s what it holds: %w", lane, err)
	}
	records := lostOf(recorded, own)
	if len(records) == 0 {
		return nil, nil
	}
	if err := store.Record(ctx, lane, records); err != nil {
		return nil, fmt.Errorf("take back coverage of lane %s: %w", lane, err)
	}
	return records, nil
}

// lostOf returns, for each stream, the recorded positions that are not in own.
func lostOf(recorded, own []sdk.StreamCoverage) (out []sdk.CoverageRecord) {
	has := map[sdk.Stream]*coverage.Set{}
	for _, c := range own {
		has[c.Stream] = c.Set
	}
	for _, c := range recorded {
		r := sdk.CoverageRecord{Stream: c.Stream}
		there := has[c.Stream]
		if there == nil {
			there = &coverage.Set{}
		}
		if c.Set == nil {
			continue
		}
		for _, h := range c.Set.Held() {
			r.Lost = append(r.Lost, there.Missing(h)...)
		}
		if len(r.Lost) > 0 {
			out = append(out, r)
		}
	}
	return out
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
	}
	return err
}
