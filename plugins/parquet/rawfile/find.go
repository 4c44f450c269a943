package rawfile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"

	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// Range is some positions of a stream.
type Range struct {
	Stream frame.Stream
	coverage.Interval
}

// ref is where a row is.
type ref struct {
	position int64
	row      int64 // in the row group
	group    int
	in       int // which range
}

// search finds the rows of some ranges.
type search struct {
	file    *File
	ranges  []Range
	streams []*sought
}

// sought is a stream that a search looks for.
type sought struct {
	frame.Stream
	ranges  []int // by position
	next    int64 // behind the row that was found last
	jumbled bool  // its rows do not ascend in the file
}

func newSearch(f *File, ranges []Range) *search {
	s, known := &search{file: f, ranges: ranges}, map[frame.Stream]*sought{}
	for i, r := range ranges {
		if known[r.Stream] == nil {
			known[r.Stream] = &sought{Stream: r.Stream}
			s.streams = append(s.streams, known[r.Stream])
		}
		known[r.Stream].ranges = append(known[r.Stream].ranges, i)
	}
	for _, x := range s.streams {
		slices.SortFunc(x.ranges, func(a, b int) int { return cmp.Compare(ranges[a].From, ranges[b].From) })
	}
	return s
}

// divide finds out which streams ascend in the file.
func (s *search) divide(ctx context.Context) (ascending, jumbled []*sought, _ error) {
	err := s.scanAll(ctx, s.streams, func(x *sought, r ref) {
		x.jumbled, x.next = x.jumbled || r.position < x.next, r.position+1
	})
	for _, x := range s.streams {
		if x.jumbled {
			jumbled = append(jumbled, x)
		} else {
			ascending = append(ascending, x)
		}
	}
	return ascending, jumbled, err
}

// sorted returns all rows of one stream by position.
func (s *search) sorted(ctx context.Context, x *sought) (refs []ref, _ error) {
	if err := s.scanAll(ctx, []*sought{x}, func(_ *sought, r ref) { refs = append(refs, r) }); err != nil {
		return nil, err
	}
	slices.SortFunc(refs, func(a, b ref) int { return cmp.Compare(a.position, b.position) })
	for i := 1; i < len(refs); i++ {
		if refs[i].position == refs[i-1].position {
			return nil, fmt.Errorf("position %d of %s is there twice", refs[i].position, x.Stream)
		}
	}
	return refs, nil
}

func (s *search) scanAll(ctx context.Context, streams []*sought, found func(*sought, ref)) error {
	for g := range s.file.pq.RowGroups() {
		if err := s.scan(ctx, g, streams, found); err != nil {
			return err
		}
	}
	return nil
}

// scan goes through one row group.
func (s *search) scan(ctx context.Context, g int, streams []*sought, found func(*sought, ref)) error {
	group := s.file.pq.RowGroups()[g]
	keys := newKeys(group.ColumnChunks())
	defer keys.close()
	possible := s.possible(keys, streams)
	var x *sought
	for row := int64(0); row < group.NumRows() && len(possible) > 0; row++ {
		position, changed, err := keys.read(row)
		if err != nil {
			return err
		}
		if changed {
			x = possible[keys.stream()]
		}
		if in, ok := s.rangeOf(x, position); ok {
			found(x, ref{position, row, g, in})
		}
	}
	return ctx.Err()
}

// possible returns the streams that a row group's bounds do not rule out.
func (s *search) possible(keys *keys, streams []*sought) map[frame.Stream]*sought {
	out := map[frame.Stream]*sought{}
	for _, x := range streams {
		if slices.ContainsFunc(x.ranges, func(i int) bool { return keys.mayHave(s.ranges[i]) }) {
			out[x.Stream] = x
		}
	}
	return out
}

// rangeOf returns the range of x, which may be nil, that has a position.
func (s *search) rangeOf(x *sought, position int64) (in int, ok bool) {
	if x == nil {
		return 0, false
	}
	i := sort.Search(len(x.ranges), func(i int) bool { return s.ranges[x.ranges[i]].Next > position })
	if i == len(x.ranges) || s.ranges[x.ranges[i]].From > position {
		return 0, false
	}
	return x.ranges[i], true
}
