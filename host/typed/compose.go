package typed

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// compose makes the typed batch for a part of raw.
func (w *writer) compose(raw *sdk.Batch, p *part) (_ *sdk.Batch, err error) {
	p.typed.Retry = w.use.Path == Retry
	p.typed.Whole = p.typed.Retry || w.tables.cfg.Caps.WholeFrames || w.tables.whole.wanted()
	b := &sdk.Batch{Typed: p.typed, Free: p.free, Rows: rowsOf(p.pieces)}
	if len(p.pieces) == 0 {
		p.pieces = filler(raw.Spans[0])
	} else {
		b.IDs, b.Cursors = raw.IDs, cursorsOf(raw.Cursors, p.pieces)
		b.Frame, err = w.frameFor(raw.Frame, b)
	}
	for _, x := range p.pieces {
		b.Spans = append(b.Spans, x.Span)
	}
	return b, err
}

// filler claims nothing. It takes the place of a batch that is postponed as a
// whole, because a Flush may have named its number already.
func filler(s sdk.Span) []piece {
	s.Next = s.From
	return []piece{{Span: s}}
}

// cursorsOf lets a cursor travel with the end of its stream's span.
func cursorsOf(all []sdk.Cursor, pieces []piece) []sdk.Cursor {
	return slices.DeleteFunc(slices.Clone(all), func(c sdk.Cursor) bool {
		return !slices.ContainsFunc(pieces, func(p piece) bool { return p.Stream == c.Stream && p.Next == p.of.outcome.Next })
	})
}

// frameFor returns v without the payloads that the sink has no use for in b.
func (w *writer) frameFor(v frame.View, b *sdk.Batch) (frame.View, error) {
	switch {
	case v.NumRecords() == 0 || b.Typed.Whole && b.NumRows() == v.NumRecords():
		return v, nil
	case b.Typed.Whole:
		return w.skeleton(v, b.Rows)
	}
	keep := make([]sdk.RowRange, len(b.Typed.Refused))
	for i, r := range b.Typed.Refused {
		keep[i] = sdk.RowRange{From: r.Row, To: r.Row + 1}
	}
	return w.skeleton(v, keep)
}

// skeleton copies v, with key, value and headers only in the rows of keep.
func (w *writer) skeleton(v frame.View, keep []sdk.RowRange) (frame.View, error) {
	w.builder.Reset()
	copyRows(&w.builder, v, keep)
	encoded, err := w.builder.Encode(nil)
	if err != nil {
		return frame.View{}, err
	}
	if len(encoded) > maxPartBytes {
		w.builder = frame.Builder{} // or one large record would cost its memory for good
	}
	return frame.Open(encoded)
}

func copyRows(b *frame.Builder, v frame.View, keep []sdk.RowRange) {
	for k := range v.NumStreams() {
		b.Stream(v.Stream(k))
	}
	for i := range v.NumRecords() {
		if len(keep) > 0 && keep[0].To <= i {
			keep = keep[1:]
		}
		r := frame.Record{Position: v.Position(i), TimestampMS: v.TimestampMS(i), TimestampKind: v.TimestampKind(i)}
		if len(keep) > 0 && keep[0].From <= i {
			v.Record(i, &r)
		}
		b.Append(v.StreamIndex(i), &r)
	}
}
