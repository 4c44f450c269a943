package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Checker returns a function that compares what the store believes of a lane with what
// its sink says that it holds, and tells alarm of what is gone: see check. It is nil if
// the sink cannot say.
func Checker(store sdk.RecoveryStore, lane string, sink sdk.Sink, caps sdk.Capabilities, alarm func(string)) func(context.Context) error {
	own, ok := sdk.InventoryOf(sink)
	if !ok || !caps.OwnCoverage {
		return nil
	}
	return func(ctx context.Context) error {
		lost, streams, err := check(ctx, store, lane, own)
		if lost > 0 {
			alarm(fmt.Sprintf("sink %q no longer holds %d positions of %d streams that it had confirmed: its table or directory was emptied, restored to an older state or replaced. What raw still has of them is rebuilt",
				lane, lost, streams))
		}
		return err
	}
}

// check takes back what the store believes that a lane's sink holds and the sink
// says that it does not: its table was emptied, its directory restored or
// replaced. What is taken back is missing like anything else, and is rebuilt. It
// returns how many positions that were, and of how many streams.
//
// The store is read first. What it has then was durable before, so the sink has
// it unless it was lost; what is written meanwhile can only be more. Where
// somebody records a position again that is taken back here, coverage lags, and
// the row is sent once more.
func check(ctx context.Context, store sdk.RecoveryStore, lane string, sink sdk.Inventory) (lost int64, streams int, err error) {
	all, err := store.Streams(ctx)
	if err != nil {
		return 0, 0, fmt.Errorf("list streams: %w", err)
	}
	believed, err := store.Coverage(ctx, lane, all)
	if err != nil {
		return 0, 0, fmt.Errorf("read coverage of lane %s: %w", lane, err)
	}
	own, err := sink.Held(ctx, all)
	if err != nil {
		return 0, 0, fmt.Errorf("ask sink %s what it holds: %w", lane, err)
	}
	records := lostOf(believed, own)
	if len(records) == 0 {
		return 0, 0, nil
	}
	if err := store.Record(ctx, lane, records); err != nil {
		return 0, 0, fmt.Errorf("take back coverage of lane %s: %w", lane, err)
	}
	for _, r := range records {
		lost += positions(r.Lost)
	}
	return lost, len(records), nil
}

// lostOf is what is believed of each stream and not there.
func lostOf(believed, own []sdk.StreamCoverage) (out []sdk.CoverageRecord) {
	has := map[sdk.Stream]*coverage.Set{}
	for _, c := range own {
		has[c.Stream] = c.Set
	}
	for _, c := range believed {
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

// CheckEvery is how often a sink that goes on without a break is asked again.
const CheckEvery = 10 * time.Minute
