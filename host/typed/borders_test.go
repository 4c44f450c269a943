package typed

import (
	"context"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// holdsTen is a sink that holds the first ten positions of every stream.
type holdsTen struct{ questions int }

func bordersOf(sink *holdsTen, upcoming func(int) []sdk.Span) *borders {
	return &borders{sink, upcoming, map[sdk.Stream]*coverage.Set{}, map[sdk.Stream]int64{}}
}

func (h *holdsTen) Held(_ context.Context, streams []sdk.Stream) (out []sdk.StreamCoverage, _ error) {
	h.questions++
	for _, s := range streams {
		out = append(out, sdk.StreamCoverage{Stream: s, Set: &coverage.Set{}})
		out[len(out)-1].Set.AddHeld(coverage.Interval{Next: 10})
	}
	return out, nil
}

func TestBordersAskAgainAboutStreamsThatTheyForgot(t *testing.T) {
	b := bordersOf(&holdsTen{}, nil)
	lasting := sdk.Stream{Topic: "lasting"}
	for i := range int64(2 * maxBorderStreams) {
		spans := []sdk.Span{{Stream: lasting, From: i, Next: i + 1}, {Stream: sdk.Stream{Partition: int32(i)}, Next: 1}}
		err := b.refresh(t.Context(), spans)
		if n := max(len(b.held), len(b.next)); err != nil || b.held[lasting] == nil || n > maxBorderStreams+len(spans) {
			t.Fatalf("batch %d: %d streams are known, of the lasting one %v: %v", i, n, b.held[lasting], err)
		}
	}
}

func TestBordersAskAboutUpcomingStreamsTogether(t *testing.T) {
	span := func(partition int32, from int64) sdk.Span {
		return sdk.Span{Stream: sdk.Stream{Partition: partition}, From: from, Next: from + 1}
	}
	for name, c := range map[string]struct {
		queue     []sdk.Span
		questions int
	}{
		"new streams":       {[]sdk.Span{span(0, 0), span(1, 5), span(2, 0), span(1, 6), span(0, 1)}, 1},
		"a gap later on":    {[]sdk.Span{span(0, 0), span(1, 0), span(1, 2), span(2, 0)}, 2},
		"a span comes back": {[]sdk.Span{span(0, 0), span(1, 0), span(1, 1), span(1, 0)}, 2},
	} {
		sink := &holdsTen{}
		b := bordersOf(sink, func(int) []sdk.Span { return c.queue })
		for len(c.queue) > 0 {
			batch := c.queue[:1]
			c.queue = c.queue[1:]
			if err := b.refresh(t.Context(), batch); err != nil || b.held[batch[0].Stream] == nil {
				t.Errorf("%s: nothing is known of %s: %v", name, batch[0].Stream, err)
			}
		}
		if sink.questions != c.questions {
			t.Errorf("%s: %d questions, want %d", name, sink.questions, c.questions)
		}
	}
}
