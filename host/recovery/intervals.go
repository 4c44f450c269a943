package recovery

import (
	"sort"

	"github.com/twg-io/twg/sdk/coverage"
)

func positions(in []coverage.Interval) (n int64) {
	for _, i := range in {
		n += i.Next - i.From
	}
	return n
}

// within clips ascending intervals to [from, next).
func within(in []coverage.Interval, from, next int64) (out []coverage.Interval) {
	in = in[sort.Search(len(in), func(k int) bool { return in[k].Next > from }):]
	for _, i := range in[:sort.Search(len(in), func(k int) bool { return in[k].From >= next })] {
		if i = (coverage.Interval{From: max(i.From, from), Next: min(i.Next, next)}); !i.Empty() {
			out = append(out, i)
		}
	}
	return out
}

func without(in []coverage.Interval, not *coverage.Set) (out []coverage.Interval) {
	for _, i := range in {
		out = append(out, not.Missing(i)...)
	}
	return out
}

func heldSet(in []coverage.Interval) *coverage.Set {
	var set coverage.Set
	for _, i := range in {
		set.AddHeld(i)
	}
	return &set
}
