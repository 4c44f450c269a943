package parts

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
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

	id    [16]byte
	sound bool // its pages were checked
}

// Index knows which part of a folder holds what. It reads each footer once. Methods
// may be called from any goroutine.
type Index struct {
	Folder Folder

	mu      sync.Mutex
	entries []*Entry // ascending
	known   map[Part]*Entry
	pieces  map[sdk.Stream][]Piece
	current bool // no part was missed since the last listing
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
	entries := make([]*Entry, len(ps))
	for i, p := range ps {
		var err error
		if entries[i], err = x.read(ctx, p); err != nil {
			return err
		}
	}
	x.entries, x.known, x.pieces, x.current = nil, map[Part]*Entry{}, map[sdk.Stream][]Piece{}, true
	for _, e := range entries {
		x.add(e)
	}
	return nil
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
	for n := x.entries[len(x.entries)-1].Part.Last + 1; n <= last; n++ {
		e, err := x.read(ctx, Of(n))
		if err != nil {
			return err
		}
		x.add(e)
	}
	return nil
}

func (x *Index) read(ctx context.Context, p Part) (*Entry, error) {
	if e := x.known[p]; e != nil {
		return e, nil
	}
	foot, err := x.Folder.Footer(p)
	if err != nil {
		return nil, err
	}
	if foot.Kind == footer.Checkpoint {
		foot.Spans = nil
	}
	return &Entry{Part: p, Rows: foot.Rows, Spans: foot.Spans, id: foot.CommitID}, ctx.Err()
}

func (x *Index) add(e *Entry) {
	x.entries, x.known[e.Part] = append(x.entries, e), e
	for _, s := range e.Spans {
		x.pieces[s.Stream] = append(x.pieces[s.Stream], Piece{e.Part, s.Interval})
	}
}
