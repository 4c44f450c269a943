package parts

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Held is the positions that some files stand for.
type Held map[sdk.Stream]*coverage.Set

// Add adds the spans.
func (h Held) Add(spans ...footer.Span) {
	for _, s := range spans {
		if h[s.Stream] == nil {
			h[s.Stream] = &coverage.Set{}
		}
		h[s.Stream].AddHeld(s.Interval)
	}
}

// Touches reports whether any part of s is held.
func (h Held) Touches(s footer.Span) bool {
	return h[s.Stream] != nil && len(h[s.Stream].HeldWithin(s.Interval)) > 0
}

// Lacks reports whether any part of s is not held.
func (h Held) Lacks(s footer.Span) bool { return h[s.Stream] == nil || !h[s.Stream].Covers(s.Interval) }

// Spans is h for a footer.
func (h Held) Spans() (out []footer.Span) {
	for _, s := range sortedStreams(h) {
		for _, i := range h[s].Held() {
			out = append(out, footer.Span{Stream: s, Interval: i})
		}
	}
	return out
}

func sortedStreams[V any](m map[sdk.Stream]V) []sdk.Stream {
	return slices.SortedFunc(maps.Keys(m), func(a, b sdk.Stream) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Topic, b.Topic),
			cmp.Compare(a.Incarnation, b.Incarnation), cmp.Compare(a.Partition, b.Partition))
	})
}
