package typed

import (
	"context"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// holdsTen is a sink that holds the first ten positions of every stream.
type holdsTen struct{}

func (holdsTen) Held(_ context.Context, streams []sdk.Stream) (out []sdk.StreamCoverage, _ error) {
	for _, s := range streams {
		out = append(out, sdk.StreamCoverage{Stream: s, Set: &coverage.Set{}})
		out[len(out)-1].Set.AddHeld(coverage.Interval{Next: 10})
	}
	return out, nil
}

func TestBordersAskAgainAboutStreamsThatTheyForgot(t *testing.T) {
	b := &borders{holdsTen{}, map[sdk.Stream]*coverage.Set{}, map[sdk.Stream]int64{}}
	lasting := sdk.Stream{Topic: "lasting"}
	for i := range int64(2 * maxBorderStreams) {
		spans := []sdk.Span{{Stream: lasting, From: i, Next: i + 1}, {Stream: sdk.Stream{Partition: int32(i)}, Next: 1}}
		err := b.refresh(t.Context(), spans)
		if n := max(len(b.held), len(b.next)); err != nil || b.held[lasting] == nil || n > maxBorderStreams+len(spans) {
			t.Fatalf("batch %d: %d streams are known, of the lasting one %v: %v", i, n, b.held[lasting], err)
		}
	}
}
