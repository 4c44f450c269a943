package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// comparison holds a lane's recorded coverage against what its sink says that it has.
//
// The store is read first: everything in it was durable by then, so the sink can
// lack it only through loss. If a position is recorded again while it is being
// retracted, coverage merely lags and the row is sent twice.
type comparison struct {
	store sdk.RecoveryStore
	lane  string
	sink  sdk.Inventory
	// typed sinks may list positions without having their rows, such as those an upsert passed over.
	typed bool
}

// correct retracts what the sink has lost, so that it gets rebuilt, and counts that. It
// adds what the sink has and raw has pruned, which no rebuild could confirm.
func (c comparison) correct(ctx context.Context) (lost int64, streams int, _ error) {
	for page, err := range sdk.StreamPages(ctx, c.store, sdk.StreamQuery{Limit: pageStreams}) {
		if err != nil {
			return lost, streams, fmt.Errorf("list streams: %w", err)
		}
		records, err := c.correctPage(ctx, page)
		if err != nil {
			return lost, streams, err
		}
		for _, r := range records {
			lost, streams = lost+positions(r.Lost), streams+min(len(r.Lost), 1)
		}
	}
	return lost, streams, nil
}

func (c comparison) correctPage(ctx context.Context, streams []sdk.Stream) ([]sdk.CoverageRecord, error) {
	records, err := c.differences(ctx, streams)
	if err == nil {
		records, err = c.addingOnlyPruned(ctx, records)
	}
	if err != nil || len(records) == 0 {
		return nil, err
	}
	if err := c.store.Record(ctx, c.lane, records); err != nil {
		return nil, fmt.Errorf("correct coverage of lane %s: %w", c.lane, err)
	}
	return records, nil
}

func (c comparison) differences(ctx context.Context, streams []sdk.Stream) (out []sdk.CoverageRecord, _ error) {
	recorded, err := byStream(c.store.Coverage(ctx, c.lane, streams))
	if err != nil {
		return nil, fmt.Errorf("read coverage of lane %s: %w", c.lane, err)
	}
	own, err := c.ask(ctx, streams)
	if err != nil {
		return nil, fmt.Errorf("ask sink %s what it holds: %w", c.lane, err)
	}
	for _, s := range streams {
		out = append(out, c.difference(s, recorded.of(s), own.of(s)))
	}
	return slices.DeleteFunc(out, changesNothing), nil
}

// askTimeout bounds the answer about one page. A silent sink would hold up all later checks.
const askTimeout = 5 * time.Minute

func (c comparison) ask(ctx context.Context, streams []sdk.Stream) (streamSets, error) {
	limited, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	own, err := byStream(c.sink.Held(limited, streams))
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return nil, fmt.Errorf("no answer within %s", askTimeout)
	}
	return own, err
}

func (c comparison) difference(s sdk.Stream, recorded, own *coverage.Set) sdk.CoverageRecord {
	r := sdk.CoverageRecord{Stream: s, Lost: without(recorded.Held(), own)}
	if !c.typed {
		r.Held = without(own.Held(), recorded)
	}
	return r
}

func changesNothing(r sdk.CoverageRecord) bool { return len(r.Lost)+len(r.Held) == 0 }

func (c comparison) addingOnlyPruned(ctx context.Context, records []sdk.CoverageRecord) ([]sdk.CoverageRecord, error) {
	var streams []sdk.Stream
	for _, r := range records {
		if len(r.Held) > 0 {
			streams = append(streams, r.Stream)
		}
	}
	if streams == nil {
		return records, nil
	}
	raw, err := byStream(c.store.Coverage(ctx, sdk.LaneRaw, streams))
	if err != nil {
		return nil, fmt.Errorf("read raw's coverage: %w", err)
	}
	for i, r := range records {
		records[i].Held = prunedOf(raw.of(r.Stream), r.Held)
	}
	return slices.DeleteFunc(records, changesNothing), nil
}

func prunedOf(raw *coverage.Set, in []coverage.Interval) (out []coverage.Interval) {
	for _, v := range raw.Voids() {
		if v.Reason == coverage.Pruned {
			out = append(out, within(in, v.From, v.Next)...)
		}
	}
	return out
}

type streamSets map[sdk.Stream]*coverage.Set

func byStream(answer []sdk.StreamCoverage, err error) (streamSets, error) {
	sets := streamSets{}
	for _, c := range answer {
		sets[c.Stream] = c.Set
	}
	return sets, err
}

func (s streamSets) of(stream sdk.Stream) *coverage.Set {
	if set := s[stream]; set != nil {
		return set
	}
	return &coverage.Set{}
}
