package parts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk/coverage"
)

// Piece is an interval, and the file that stands for it, with rows or without.
type Piece struct {
	Part Part
	coverage.Interval
}

// Entry is what a part holds. A checkpoint holds nothing of its own.
type Entry struct {
	Part  Part
	Rows  int64
	Spans []footer.Span
}

// entry is what the index keeps of a part, besides its contents.
type entry struct {
	part  Part
	rows  int64
	id    [16]byte
	sound bool // its pages were checked
}

// Index knows which part of a folder holds what. It reads each footer once. Methods
// may be called from any goroutine.
type Index struct {
	Folder Folder

	mu       sync.Mutex
	entries  []*entry // ascending
	known    map[Part]*entry
	contents contents
	current  bool // no part was missed since the last listing
}

// listings bounds how often a listing is repeated because a merge outran it.
const listings = 20

// Reload lists the folder, leaving out what begins beyond commit last.
func (x *Index) Reload(ctx context.Context, last uint64) (err error) {
	for range listings {
		var l Listing
		if l, err = x.Folder.List(); err == nil {
			err = x.Load(ctx, slices.DeleteFunc(l.Live, func(p Part) bool { return p.First > last }))
		}
		if !errors.Is(err, ErrGone) {
			break
		}
	}
	return err
}

// Load makes the index one of the given parts, which ascend.
func (x *Index) Load(ctx context.Context, ps []Part) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.current = false
	entries, added := make([]*entry, len(ps)), contents{}
	for i, p := range ps {
		var err error
		if entries[i], err = x.read(ctx, p, added); err != nil {
			return err
		}
	}
	x.replace(entries)
	x.contents.take(added, nil)
	return nil
}

// replace drops the contents of the entries that it replaces.
func (x *Index) replace(entries []*entry) {
	old, dropped := x.entries, map[uint64]bool{}
	x.entries, x.known, x.current = nil, map[Part]*entry{}, true
	for _, e := range entries {
		x.add(e)
	}
	for _, e := range old {
		if x.known[e.part] != e {
			dropped[e.part.Last] = true
		}
	}
	if len(dropped) > 0 || x.contents == nil {
		x.contents = contents{}.take(x.contents, dropped)
	}
}

// Extend is Reload for a folder that has a file for every commit. As a rule it needs
// no listing.
func (x *Index) Extend(ctx context.Context, last uint64) error {
	if err := x.extend(ctx, last); !errors.Is(err, ErrGone) {
		return err
	}
	return x.Reload(ctx, last)
}

func (x *Index) extend(ctx context.Context, last uint64) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.current || len(x.entries) == 0 {
		return ErrGone
	}
	for n := x.entries[len(x.entries)-1].part.Last + 1; n <= last; n++ {
		e, err := x.read(ctx, Of(n), x.contents)
		if err != nil {
			return err
		}
		x.add(e)
	}
	return nil
}

// read adds the spans of a part that is not known yet to c.
func (x *Index) read(ctx context.Context, p Part, c contents) (*entry, error) {
	if e := x.known[p]; e != nil {
		return e, nil
	}
	foot, err := x.Folder.Footer(p)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	if foot.Kind != footer.Checkpoint {
		c.add(p, foot.Spans)
	}
	return &entry{part: p, rows: foot.Rows, id: foot.CommitID}, nil
}

func (x *Index) add(e *entry) { x.entries, x.known[e.part] = append(x.entries, e), e }
