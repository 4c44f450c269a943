package parts

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Parts are the parts, ascending.
func (x *Index) Parts() (out []Part) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, e := range x.entries {
		out = append(out, e.part)
	}
	return out
}

// Entries unpacks the whole index, ascending, which takes many times its memory.
func (x *Index) Entries() (out []*Entry) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, e := range x.entries {
		out = append(out, &Entry{Part: e.part, Rows: e.rows})
	}
	for _, s := range sortedStreams(x.contents) {
		for e := range x.contents[s].all() {
			in := out[x.placeOf(e.commit)]
			in.Spans = append(in.Spans, footer.Span{Stream: s, Interval: e.Interval})
		}
	}
	return out
}

func (x *Index) placeOf(commit uint64) int {
	i, _ := slices.BinarySearchFunc(x.entries, commit, func(e *entry, n uint64) int { return cmp.Compare(e.part.Last, n) })
	return i
}

// Gaps names the first few stretches of numbers that no part has.
func (x *Index) Gaps() string {
	var gaps []string
	next := uint64(1)
	for _, p := range x.Parts() {
		if last := p.First - 1; last >= next && len(gaps) < 5 {
			gaps = append(gaps, x.Folder.Name(Part{next, last, last > next}))
		}
		next = p.Last + 1
	}
	return strings.Join(gaps, " ")
}

// Streams are those that some part holds positions of, sorted.
func (x *Index) Streams() []sdk.Stream {
	x.mu.Lock()
	defer x.mu.Unlock()
	return sortedStreams(x.contents)
}

// Within returns the pieces of a stream in the intervals, ascending. Where two parts
// have a position, the newer one counts.
func (x *Index) Within(s sdk.Stream, intervals ...coverage.Interval) (out []Piece) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, in := range intervals {
		var taken coverage.Set
		found := x.contents[s].within(in)
		slices.SortStableFunc(found, func(a, b extent) int { return cmp.Compare(a.commit, b.commit) })
		for _, e := range slices.Backward(found) {
			for _, i := range taken.Missing(e.Interval) {
				out = append(out, Piece{x.entries[x.placeOf(e.commit)].part, i})
			}
			taken.AddHeld(e.Interval)
		}
	}
	slices.SortFunc(out, func(a, b Piece) int { return cmp.Compare(a.From, b.From) })
	return out
}

// Open opens a part to read its rows, and verifies it the first time. After ErrGone
// the next Reload or Extend finds out where the rows are now.
func (x *Index) Open(p Part) (disk.Reader, error) {
	open := x.Folder.Verified
	if x.isSound(p) {
		open = x.Folder.reopen
	}
	file, err := open(p)
	if err == nil && !x.confirm(p, file.Footer) {
		file.Close()
		file, err = nil, ErrGone
	}
	if errors.Is(err, ErrGone) {
		x.forget(p)
	}
	if err != nil {
		return nil, err
	}
	return file.Reader, nil
}

// confirm reports that p is the file that was indexed, and not that of a sleeper who
// has linked its freed number.
func (x *Index) confirm(p Part, f *footer.Footer) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	e := x.known[p]
	if e != nil {
		e.sound = e.id == f.CommitID
	}
	return e != nil && e.sound
}

func (x *Index) forget(p Part) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.known, p)
	x.current = false
}

func (x *Index) isSound(p Part) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.known[p] != nil && x.known[p].sound
}
