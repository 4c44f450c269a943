package pipeline

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// If raw was restored or replaced, the secondaries know more of a stream than it does.

// inventoryPatience bounds a start's wait for them. A stop meanwhile keeps half of its time to drain.
func (c *Config) inventoryPatience() time.Duration { return min(c.ShutdownTimeout/10, 3*time.Second) }

// usedPositions returns how far the secondaries and the gate's rows know each stream. A source that
// delivers once numbers its records from wherever it is started, and they would drop a number's repeat.
func (s *starter) usedPositions(ctx context.Context) (map[sdk.Stream]int64, error) {
	if !s.cfg.deliversOnce() {
		return nil, nil
	}
	used, streams := map[sdk.Stream]int64{}, make([]sdk.Stream, len(s.names))
	for i, n := range s.names {
		streams[i] = n.Stream
	}
	rows, err := s.lastRows(ctx, streams)
	if err != nil {
		return nil, err
	}
	for _, c := range append(rows, s.heldByEach(ctx, s.cfg.Secondaries, streams)...) {
		if c.Set != nil {
			used[c.Stream] = max(used[c.Stream], offsetstore.End(c.Set))
		}
	}
	return used, nil
}

func (s *starter) lastRows(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	if s.store == nil || !s.cfg.SinkCaps.FindsRows {
		return nil, nil
	}
	return s.store.Coverage(ctx, sdk.LaneRows, streams)
}

// lowerToSecondaries lowers the first start positions of the streams at the given indexes to
// where a secondary ends. It would otherwise lack the records in between, without an alarm.
func (s *starter) lowerToSecondaries(ctx context.Context, indexes []int, positions map[sdk.Stream]int64) {
	skipping := map[sdk.Stream]sdk.Stream{} // from the store's name to the source's
	for _, i := range indexes {
		if stream := s.assigned[i].Stream; positions[stream] > 0 && !s.plan[i].Lasting && !s.plan[i].Seeks() && !s.passesCut(i) {
			skipping[s.names[i].Stream] = stream
		}
	}
	if len(skipping) == 0 {
		return
	}
	for _, c := range s.heldByEach(ctx, s.cfg.Secondaries, slices.Collect(maps.Keys(skipping))) {
		if stream, ok := skipping[c.Stream]; ok && c.Set != nil && offsetstore.End(c.Set) > 0 && offsetstore.End(c.Set) < positions[stream] {
			positions[stream] = offsetstore.End(c.Set)
			s.log.Info("starting where a secondary ends", "stream", c.Stream.String(), "position", positions[stream])
		}
	}
}

// inheritNames reads a stream under the name of a reset that raw does not know, if a secondary
// has the source's earliest record under that name. Any other name would repeat records.
func (s *starter) inheritNames(ctx context.Context, lookup offsetstore.Lookup) error {
	heirs, err := offsetstore.Heirs(s.assigned, s.names, lookup)
	if err != nil || len(heirs) == 0 {
		return err
	}
	whole, err := s.heldFromEarliest(ctx, heirs)
	for i, a := range s.assigned {
		if heir := heirs[a.Stream]; whole[heir.Stream] {
			s.names[i] = heir
		}
	}
	return err
}

func (s *starter) heldFromEarliest(ctx context.Context, heirs map[sdk.Stream]offsetstore.Name) (map[sdk.Stream]bool, error) {
	earliest, err := s.earliestOf(ctx, heirs)
	if err != nil {
		return nil, fmt.Errorf("resolve the earliest positions: %w", err)
	}
	whole := map[sdk.Stream]bool{}
	appending := slices.DeleteFunc(slices.Clone(s.cfg.Secondaries), func(x Secondary) bool { return x.Caps.Upserts }) // those list all from 0
	for _, c := range s.heldByEach(ctx, appending, slices.Collect(maps.Keys(earliest))) {
		if at, ok := earliest[c.Stream]; ok && c.Set != nil && len(c.Set.HeldWithin(coverage.Interval{From: at, Next: at + 1})) > 0 {
			whole[c.Stream] = true
		}
	}
	return whole, nil
}

func (s *starter) earliestOf(ctx context.Context, heirs map[sdk.Stream]offsetstore.Name) (map[sdk.Stream]int64, error) {
	var queries []sdk.Query
	for stream := range heirs {
		queries = append(queries, sdk.Query{Stream: stream, At: sdk.StartEarliest})
	}
	positions, err := s.resolve(ctx, queries)
	earliest := map[sdk.Stream]int64{}
	for _, q := range queries {
		earliest[heirs[q.Stream].Stream] = positions[q.Stream]
	}
	return earliest, err
}

func (s *starter) heldByEach(ctx context.Context, secondaries []Secondary, streams []sdk.Stream) []sdk.StreamCoverage {
	answers := make([][]sdk.StreamCoverage, len(secondaries))
	var wg sync.WaitGroup
	for i, sec := range secondaries {
		if own, ok := sdk.InventoryOf(cmp.Or(sec.Sink, sec.Recovery)); ok && sec.Caps.OwnCoverage {
			wg.Go(func() { answers[i] = s.heldBy(ctx, sec.Name, own, streams) })
		}
	}
	wg.Wait()
	return slices.Concat(answers...)
}

func (s *starter) heldBy(ctx context.Context, name string, own sdk.Inventory, streams []sdk.Stream) []sdk.StreamCoverage {
	limited, cancel := context.WithTimeout(ctx, s.cfg.inventoryPatience())
	defer cancel()
	held, err := own.Held(limited, streams)
	if err != nil && ctx.Err() == nil {
		s.log.Warn("a secondary does not say which positions it holds; if raw was just restored or replaced, it may drop or repeat records", "sink", name, "error", err)
	}
	return held
}
