package typed

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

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
	sink     sdk.Inventory
	upcoming func(most int) []sdk.Span // may be nil
	held     map[sdk.Stream]*coverage.Set
	next     map[sdk.Stream]int64 // where a span may begin without a question
}

const (
	// maxBorderStreams is how many streams are remembered, of which most may have ended.
	maxBorderStreams = 8192
	// lookAhead is how many upcoming spans share a question.
	lookAhead = 1024
)

func newBorders(cfg *Config, sink sdk.Sink, use Use) *borders {
	inventory, ok := sdk.InventoryOf(sink)
	if !ok || !cfg.Indivisible || !cfg.Caps.OwnCoverage {
		return nil
	}
	return &borders{inventory, use.Upcoming, map[sdk.Stream]*coverage.Set{}, map[sdk.Stream]int64{}}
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
	streams := map[sdk.Stream]bool{}
	for _, s := range spans {
		if !b.continues(s) {
			streams[s.Stream] = true
		}
		b.next[s.Stream] = s.Next
	}
	if len(streams) == 0 {
		return nil
	}
	b.addUpcoming(streams)
	return b.ask(ctx, slices.Collect(maps.Keys(streams)))
}

func (b *borders) continues(s sdk.Span) bool {
	next, seen := b.next[s.Stream]
	return seen && next == s.From
}

// addUpcoming adds the streams that would need a question soon. With a question for each
// batch, thousands of small files would get a transaction each.
func (b *borders) addUpcoming(streams map[sdk.Stream]bool) {
	if b.upcoming == nil {
		return
	}
	seen := map[sdk.Stream]bool{}
	for _, s := range b.upcoming(lookAhead) {
		if !seen[s.Stream] && !b.continues(s) {
			streams[s.Stream], b.next[s.Stream] = true, s.From
		}
		seen[s.Stream] = true
	}
}

func (b *borders) ask(ctx context.Context, streams []sdk.Stream) error {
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
