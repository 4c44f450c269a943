package typed

import (
	"cmp"
	"slices"
	"sort"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// piece is a span of a raw batch, or a stretch of one whose rows do not fit into
// one typed batch.
type piece struct {
	sdk.Span
	rows []sdk.RowRange // none is empty
	of   *answer        // nil: nobody waits for it
	runs []run          // what became of its records
}

// piecesOf returns a piece for each span, in the order of their rows.
func piecesOf(b *sdk.Batch) ([]piece, error) {
	pieces := make([]piece, len(b.Spans))
	for i, s := range b.Spans {
		pieces[i] = piece{Span: s, of: newAnswer(b.Seq, s)}
	}
	for _, r := range b.RowRanges() {
		if err := shareOut(pieces, b.Frame, r); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(pieces, func(a, b piece) int { return cmp.Compare(a.firstRow(), b.firstRow()) })
	return pieces, nil
}

// shareOut gives each row of r to the piece that it lies in.
func shareOut(pieces []piece, v frame.View, r sdk.RowRange) error {
	for r.From < r.To {
		i := slices.IndexFunc(pieces, func(p piece) bool { return p.holds(v, r.From) })
		if i < 0 {
			return sdk.Errorf(sdk.KindFatal, "convert batch", "position %d of %s lies in no span", v.Position(r.From), streamOf(v, r.From))
		}
		n := sort.Search(r.To-r.From, func(k int) bool { return !pieces[i].holds(v, r.From+k) })
		pieces[i].rows = append(pieces[i].rows, sdk.RowRange{From: r.From, To: r.From + n})
		r.From += n
	}
	return nil
}

func streamOf(v frame.View, row int) sdk.Stream { return v.Stream(v.StreamIndex(row)) }

func (p *piece) holds(v frame.View, row int) bool {
	return p.From <= v.Position(row) && v.Position(row) < p.Next && p.Stream == streamOf(v, row)
}

func (p *piece) firstRow() int {
	if len(p.rows) == 0 {
		return -1
	}
	return p.rows[0].From
}

// cut divides pieces into those before a row and those from it on.
func cut(pieces []piece, v frame.View, row int) (head, rest []piece) {
	for _, p := range pieces {
		switch before, after := splitRows(p.rows, row); {
		case len(after) == 0:
			head = append(head, p)
		case len(before) == 0:
			rest = append(rest, p)
		default:
			q, at := p, v.Position(after[0].From)
			p.rows, p.Next, q.rows, q.From = before, at, after, at
			head, rest = append(head, p), append(rest, q)
		}
	}
	return head, rest
}

func splitRows(rows []sdk.RowRange, at int) (before, after []sdk.RowRange) {
	for _, r := range rows {
		if r.From < at {
			before = append(before, sdk.RowRange{From: r.From, To: min(r.To, at)})
		}
		if r.To > at {
			after = append(after, sdk.RowRange{From: max(r.From, at), To: r.To})
		}
	}
	return before, after
}

// rowsOf is never nil, which would mean all rows.
func rowsOf(pieces []piece) []sdk.RowRange {
	rows := []sdk.RowRange{}
	for _, p := range pieces {
		rows = append(rows, p.rows...)
	}
	return rows
}
