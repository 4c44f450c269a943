package ledger

import (
	"cmp"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Cursors returns, for each stream that has one, the newest cursor at or below
// raw's first hole.
func (tx *Tx) Cursors(streams []sdk.Stream) (out []sdk.Cursor) {
	seen := map[sdk.Stream]bool{}
	for _, s := range streams {
		if c, ok := tx.Raw(s).cursor(); ok && !seen[s] {
			out, seen[s] = append(out, c), true
		}
	}
	return out
}

func (a *Account) cursor() (sdk.Cursor, bool) {
	for _, c := range slices.Backward(a.cursors) {
		if c.Position <= a.Set.FirstHole() {
			c.Token = slices.Clone(c.Token)
			return c, true
		}
	}
	return sdk.Cursor{}, false
}

// UsefulCursors sorts the cursors of one stream in place, and drops those from
// which the coverage leads to a newer one without a hole: wherever the first
// hole comes to lie, they are not the newest below it.
func UsefulCursors(cs []sdk.Cursor, set *coverage.Set) []sdk.Cursor {
	slices.SortStableFunc(cs, func(a, b sdk.Cursor) int { return cmp.Compare(a.Position, b.Position) })
	out := cs[:0]
	for i, c := range cs {
		if i+1 == len(cs) || !set.Covers(coverage.Interval{From: c.Position, Next: cs[i+1].Position}) {
			out = append(out, c)
		}
	}
	return out
}
