package parts

import (
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
)

// contents says which commits hold what of each stream.
type contents map[sdk.Stream]extents

func (c contents) add(p Part, spans []footer.Span) {
	for _, s := range spans {
		c[s.Stream] = c[s.Stream].with(extent{p.Last, s.Interval})
	}
}

// take moves other's extents to c, except those of the dropped commits, and returns c.
func (c contents) take(other contents, dropped map[uint64]bool) contents {
	for s, es := range other {
		kept := c[s]
		for e := range es.all() {
			if !dropped[e.commit] {
				kept = kept.with(e)
			}
		}
		if delete(other, s); len(kept) > 0 {
			c[s] = kept
		}
	}
	return c
}
