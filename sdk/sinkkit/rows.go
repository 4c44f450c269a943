package sinkkit

import (
	"iter"
	"sort"

	"github.com/twg-io/twg/sdk"
)

// Rows yields the number of each row in the ranges.
func Rows(ranges []sdk.RowRange) iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, r := range ranges {
			for i := r.From; i < r.To; i++ {
				if !yield(i) {
					return
				}
			}
		}
	}
}

// Refusals returns the refused records among some rows of a typed batch.
func Refusals(b *sdk.Batch, rows sdk.RowRange) []sdk.Refusal {
	all := b.Typed.Refused
	search := func(row int) int { return sort.Search(len(all), func(i int) bool { return all[i].Row >= row }) }
	return all[search(rows.From):search(rows.To)]
}
