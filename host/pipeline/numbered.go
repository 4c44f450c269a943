package pipeline

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

// A source that delivers once numbers its records from wherever it is started. If raw was
// restored or replaced, it has forgotten numbers that a secondary would take for repeats.

// inventoryPatience bounds how long a start waits for the secondaries.
const inventoryPatience = 3 * time.Second

// usedPositions returns for each stream how far this host or a secondary knows it.
func (s *starter) usedPositions(ctx context.Context) map[sdk.Stream]int64 {
	if !s.cfg.deliversOnce() {
		return nil
	}
	used, streams := map[sdk.Stream]int64{}, make([]sdk.Stream, len(s.names))
	for i, n := range s.names {
		used[n.Stream], streams[i] = s.confirmed[i], n.Stream
	}
	for _, c := range s.heldBySecondaries(ctx, streams) {
		if c.Set != nil {
			used[c.Stream] = max(used[c.Stream], offsetstore.End(c.Set))
		}
	}
	return used
}

func (s *starter) heldBySecondaries(ctx context.Context, streams []sdk.Stream) []sdk.StreamCoverage {
	answers := make([][]sdk.StreamCoverage, len(s.cfg.Secondaries))
	var wg sync.WaitGroup
	for i, sec := range s.cfg.Secondaries {
		if own, ok := sdk.InventoryOf(cmp.Or(sec.Sink, sec.Recovery)); ok && sec.Caps.OwnCoverage {
			wg.Go(func() { answers[i] = s.heldBy(ctx, sec.Name, own, streams) })
		}
	}
	wg.Wait()
	return slices.Concat(answers...)
}

func (s *starter) heldBy(ctx context.Context, name string, own sdk.Inventory, streams []sdk.Stream) []sdk.StreamCoverage {
	limited, cancel := context.WithTimeout(ctx, inventoryPatience)
	defer cancel()
	held, err := own.Held(limited, streams)
	if err != nil && ctx.Err() == nil {
		s.log.Warn("a secondary does not say which positions it holds; if raw was just restored or replaced, it may take new records for repeats", "sink", name, "error", err)
	}
	return held
}
