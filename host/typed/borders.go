package typed

import (
	"context"
	"fmt"
	"math"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// borders keeps the spans for an indivisible contract from straddling what the sink
// holds. A rebuilt batch is cut differently from the live ones, some of which may have
// landed unrecorded; its counts must not include their records again.
//
// What it knows may be stale. The sink then turns the span down, and since that comes
// again out of sequence, the sink is asked anew. A nil *borders finds none.
type borders struct {
	sink sdk.Inventory
	held map[sdk.Stream]*coverage.Set
	next map[sdk.Stream]int64 // where the latest span ended
}

// maxBorderStreams is how many streams are remembered, of which most may have ended.
const maxBorderStreams = 8192

func newBorders(cfg *Config, sink sdk.Sink) *borders {
	inventory, ok := sdk.InventoryOf(sink)
	if !ok || !cfg.Indivisible || !cfg.Caps.OwnCoverage {
		return nil
	}
	return &borders{inventory, map[sdk.Stream]*coverage.Set{}, map[sdk.Stream]int64{}}
}

// refresh asks the sink about the streams whose spans do not continue the latest.
func (b *borders) refresh(ctx context.Context, spans []sdk.Span) error {
	if b == nil {
		return nil
	}
	if len(b.next) > maxBorderStreams {
		clear(b.next)
		clear(b.held)
	}
	var streams []sdk.Stream
	for _, s := range spans {
		if next, seen := b.next[s.Stream]; !seen || next != s.From {
			streams = append(streams, s.Stream)
		}
		b.next[s.Stream] = s.Next
	}
	return b.ask(ctx, streams)
}

func (b *borders) ask(ctx context.Context, streams []sdk.Stream) error {
	if len(streams) == 0 {
		return nil
	}
	held, err := b.sink.Held(ctx, streams)
	if err != nil {
		return fmt.Errorf("ask the sink what it has counted: %w", err)
	}
	for _, c := range held {
		b.held[c.Stream] = c.Set
	}
	return nil
}

// first returns the first row that is held where its piece's first is not, or the
// other way round.
func (b *borders) first(v frame.View, pieces []piece) int {
	row := math.MaxInt
	for i := 0; b != nil && row == math.MaxInt && i < len(pieces); i++ {
		if held := b.held[pieces[i].Stream]; held != nil && held.End() > pieces[i].From {
			row = pieces[i].border(v, held)
		}
	}
	return row
}

func (p *piece) border(v frame.View, held *coverage.Set) int {
	isHeld := func(row int) bool {
		return len(held.HeldWithin(coverage.Interval{From: v.Position(row), Next: v.Position(row) + 1})) > 0
	}
	first := len(p.rows) > 0 && isHeld(p.firstRow())
	for _, r := range p.rows {
		for row := r.From; row < r.To; row++ {
			if isHeld(row) != first {
				return row
			}
		}
	}
	return math.MaxInt
}
