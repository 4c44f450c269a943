package typed

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	// maxPartBytes bounds the rows of one typed batch. A larger row travels alone,
	// up to maxRowBytes.
	maxPartBytes = 8 << 20
	maxRowBytes  = 64 << 20
)

// part is as much of a raw batch as goes into one typed batch.
type part struct {
	pieces []piece
	typed  *sdk.Typed
	free   func()
}

// conversion is the search for the next part of a raw batch.
type conversion struct {
	*writer
	frame    frame.View
	todo     []piece
	below    int // the first row that is known not to fit
	maxBytes int
}

// nextPart converts the beginning of todo and returns the rest. Pieces of streams
// that wait for a schema are in neither: they are answered as retryable.
func (w *writer) nextPart(ctx context.Context, v frame.View, todo []piece) (*part, []piece, error) {
	c := conversion{w, v, todo, w.borders.first(v, todo), maxPartBytes}
	for ctx.Err() == nil {
		c.todo = slices.DeleteFunc(c.todo, w.postpone)
		head, rest := cut(c.todo, v, c.below)
		if p, err := c.try(ctx, head); p != nil || err != nil {
			return p, rest, err
		}
	}
	return nil, nil, context.Cause(ctx)
}

// try returns neither a part nor an error if another try will get further.
func (c *conversion) try(ctx context.Context, pieces []piece) (*part, error) {
	rows := rowsOf(pieces)
	if len(rows) == 0 {
		return &part{pieces: pieces, typed: &sdk.Typed{}}, nil
	}
	typed, err := c.converter.Convert(c.frame, rows, c.maxBytes)
	if e, ok := errors.AsType[*PendingError](err); ok {
		c.fetch(ctx, pieces, e.Row)
		return nil, nil
	}
	if e, ok := errors.AsType[*TooLargeError](err); ok {
		return c.shrink(pieces, rows[0].From, e), nil
	}
	if err != nil {
		return nil, err
	}
	contracts := c.tables.cfg.Contracts
	noteFates(pieces, c.frame, typed.Refused, c.converter.Fate)
	return &part{pieces, typed, func() { contracts.Recycle(typed) }}, nil
}

// fetch asks for the schemas of the piece with a pending row. It converts that piece
// alone to learn which they are, so that no stream waits for those of another.
func (c *conversion) fetch(ctx context.Context, pieces []piece, row int) {
	p := pieces[slices.IndexFunc(pieces, func(p piece) bool { return p.holds(c.frame, row) })]
	_, rows := splitRows(p.rows, row)
	_, err := c.converter.Convert(c.frame, rows, c.maxBytes)
	if e, ok := errors.AsType[*PendingError](err); ok {
		c.tables.fetches.await(ctx, p.Stream, e.Err)
	}
}

// shrink leaves out the row that did not fit. If that is the first one, it is tried
// alone and then refused.
func (c *conversion) shrink(pieces []piece, first int, e *TooLargeError) *part {
	switch {
	case e.Row > first:
		c.below = e.Row
	case c.maxBytes < maxRowBytes:
		c.below, c.maxBytes = first+1, maxRowBytes
	default:
		refused := []sdk.Refusal{{Row: first, Contract: e.Contract, Reason: sdk.RefusedAsOversize, Detail: fmt.Sprintf("the row would be larger than %d MiB", maxRowBytes>>20)}}
		noteFates(pieces, c.frame, refused, func(int) (string, Outcome) { return e.Contract, Refused })
		return &part{pieces: pieces, typed: &sdk.Typed{Refused: refused}}
	}
	return nil
}

// postpone answers a piece if its stream waits for a schema.
func (w *writer) postpone(p piece) bool {
	f := w.tables.Waiting(p.Stream)
	if f != nil {
		w.answerItself(p, sdk.Outcome{Kind: sdk.Retryable, Reason: f.Error()})
	}
	return f != nil
}
