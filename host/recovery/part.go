package recovery

import (
	"fmt"
	"slices"
	"sort"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// part is a single-span batch cut from a replayed frame.
type part struct {
	batch  *sdk.Batch
	span   sdk.Span
	frame  *sharedFrame
	reason string // of the sink's latest refusal
}

func newPart(span sdk.Span, rows sdk.RowRange) *part {
	b := &sdk.Batch{Rows: []sdk.RowRange{}, Spans: []sdk.Span{span}}
	if rows.From < rows.To {
		b.Rows = append(b.Rows, rows)
	}
	return &part{span: span, batch: b}
}

// rows returns the number of records in the part.
func (s *part) rows() int {
	if len(s.batch.Rows) == 0 {
		return 0
	}
	return s.batch.Rows[0].To - s.batch.Rows[0].From
}

// batchOverhead approximates a batch's memory beyond its frame, which matters when
// there are many small holes.
const batchOverhead = 1 << 10

// weight is what the budget counts for a batch.
func weight(b *sdk.Batch) int64 { return b.Bytes() + batchOverhead }

// rowsOf returns the rows of v with positions in i. v must hold one stream in
// ascending order.
func rowsOf(v frame.View, i coverage.Interval) sdk.RowRange {
	at := func(p int64) int {
		return sort.Search(v.NumRecords(), func(k int) bool { return v.Position(k) >= p })
	}
	return sdk.RowRange{From: at(i.From), To: at(i.Next)}
}

// sharedFrame counts the parts that use a replayed frame. If the session ends before
// all are answered, the frame is left to the garbage collector.
type sharedFrame struct {
	refs int // unfinished parts; guarded by session.mu
	free func()
}

// release drops a reference and frees the frame with the last one.
func (k *sharedFrame) release() {
	if k.refs--; k.refs == 0 && k.free != nil {
		k.free()
	}
}

// shareFrame attaches b's frame to the parts. It takes ownership if b allows that
// and copies otherwise, since Replay reuses the frame before the receipts arrive.
func shareFrame(b *sdk.Batch, out []*part) error {
	v, ids, k := b.Frame, b.IDs, &sharedFrame{refs: len(out), free: b.Free}
	b.Free = nil
	if k.free == nil {
		var err error
		if v, err = frame.Open(slices.Clone(b.Frame.Bytes())); err != nil {
			return fmt.Errorf("copy a replayed frame: %w", err)
		}
		ids = slices.Clone(b.IDs)
	}
	for _, s := range out {
		s.batch.Frame, s.batch.IDs, s.frame = v, ids, k
	}
	return nil
}
