package rawfile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"

	"github.com/parquet-go/parquet-go"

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

// search finds the rows of ranges in one pass over a file.
type search struct {
	ranges  []Range
	streams map[frame.Stream]*sought
	found   []ref
	jumbled bool // some stream is
}

// sought is a stream that a search looks for.
type sought struct {
	ranges  []int // by position
	next    int64 // behind the row that was found last
	jumbled bool  // its rows do not ascend in the file
}

func newSearch(ranges []Range) *search {
	s := &search{ranges: ranges, streams: map[frame.Stream]*sought{}}
	for i, r := range ranges {
		if s.streams[r.Stream] == nil {
			s.streams[r.Stream] = &sought{}
		}
		s.streams[r.Stream].ranges = append(s.streams[r.Stream].ranges, i)
	}
	for _, x := range s.streams {
		slices.SortFunc(x.ranges, func(a, b int) int { return cmp.Compare(ranges[a].From, ranges[b].From) })
	}
	return s
}

// find returns the rows in the ranges, each stream's by position.
func (f *File) find(ctx context.Context, ranges []Range) ([]ref, error) {
	s := newSearch(ranges)
	for g, group := range f.pq.RowGroups() {
		if err := cmp.Or(ctx.Err(), s.scan(g, group)); err != nil {
			return nil, err
		}
	}
	if s.jumbled {
		return s.found, s.sort()
	}
	return s.found, nil
}

// scan adds the rows of one row group.
func (s *search) scan(g int, group parquet.RowGroup) error {
	keys := newKeys(group.ColumnChunks())
	defer keys.close()
	if !slices.ContainsFunc(s.ranges, keys.mayHave) {
		return nil
	}
	var stream *sought
	for row := range group.NumRows() {
		position, changed, err := keys.read(row)
		if err != nil {
			return err
		}
		if changed {
			stream = s.streams[keys.stream()]
		}
		if stream != nil {
			s.add(stream, ref{position: position, row: row, group: g})
		}
	}
	return nil
}

// add keeps a row of x if a range has it.
func (s *search) add(x *sought, r ref) {
	i := sort.Search(len(x.ranges), func(i int) bool { return s.ranges[x.ranges[i]].Next > r.position })
	if i == len(x.ranges) || s.ranges[x.ranges[i]].From > r.position {
		return
	}
	if r.position < x.next {
		x.jumbled, s.jumbled = true, true
	}
	r.in, x.next = x.ranges[i], r.position+1
	s.found = append(s.found, r)
}

// sort moves the jumbled streams behind the others, one after another and by position.
func (s *search) sort() error {
	rank := make([]int, len(s.ranges))
	for i, r := range s.ranges {
		if x := s.streams[r.Stream]; x.jumbled {
			rank[i] = 1 + x.ranges[0]
		}
	}
	slices.SortFunc(s.found, func(a, b ref) int {
		if rank[a.in] == 0 && rank[b.in] == 0 {
			return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.row, b.row))
		}
		return cmp.Or(cmp.Compare(rank[a.in], rank[b.in]), cmp.Compare(a.position, b.position))
	})
	for i := 1; i < len(s.found); i++ {
		if a, b := s.found[i-1], s.found[i]; a.in == b.in && a.position == b.position {
			return fmt.Errorf("position %d of %s is there twice", a.position, s.ranges[a.in].Stream)
		}
	}
	return nil
}
