package parts

import (
	"encoding/binary"
	"iter"

	"github.com/twg-io/twg/sdk/coverage"
)

// extent is an interval of a stream in the part that ends with the commit.
type extent struct {
	commit uint64
	coverage.Interval
}

// extents are those of one stream, in a few bytes each. A folder gains one for every
// stream in every file, for as long as it is written to.
type extents []block

const blockBytes = 512

// block has each extent as its difference from the one before. A search skips it by its hull.
type block struct {
	hull coverage.Interval
	last extent
	data []byte
}

func (es extents) with(e extent) extents {
	if len(es) == 0 || len(es[len(es)-1].data) > blockBytes-3*binary.MaxVarintLen64 {
		es = append(es, block{hull: e.Interval})
	}
	es[len(es)-1].add(e)
	return es
}

func (b *block) add(e extent) {
	for _, n := range [...]int64{int64(e.commit - b.last.commit), e.From - b.last.Next, e.Next - e.From} {
		b.data = binary.AppendVarint(b.data, n)
	}
	b.last, b.hull = e, coverage.Interval{From: min(b.hull.From, e.From), Next: max(b.hull.Next, e.Next)}
}

func (b *block) all(yield func(extent) bool) {
	data := b.data
	next := func() int64 {
		n, size := binary.Varint(data)
		data = data[size:]
		return n
	}
	for e, more := (extent{}), true; more && len(data) > 0; more = yield(e) {
		e.commit += uint64(next())
		e.From = e.Next + next()
		e.Next = e.From + next()
	}
}

func (es extents) all() iter.Seq[extent] {
	return func(yield func(extent) bool) {
		for i := range es {
			for e := range es[i].all {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// within returns the extents that touch an interval, cut to it.
func (es extents) within(in coverage.Interval) (out []extent) {
	for i := range es {
		if overlap(es[i].hull, in).Empty() {
			continue
		}
		for e := range es[i].all {
			if e.Interval = overlap(e.Interval, in); !e.Empty() {
				out = append(out, e)
			}
		}
	}
	return out
}

func overlap(a, b coverage.Interval) coverage.Interval {
	return coverage.Interval{From: max(a.From, b.From), Next: min(a.Next, b.Next)}
}
