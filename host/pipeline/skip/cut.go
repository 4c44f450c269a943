package skip

import (
	"fmt"
	"slices"
	"sort"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// lastBatch takes the record out of the first batch of a run that reaches beyond
// its position, and returns what comes before it. For later batches it is nil.
func (n *narrowed) lastBatch(b *sdk.Batch) (*sdk.Batch, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	span, at := b.Spans[0], n.req.Position
	if n.ended == span.Run {
		return nil, nil
	}
	n.ended = span.Run
	i, err := n.locate(b)
	if err != nil {
		return nil, err
	}
	n.found = recordAt(n.pipeline, b, i)
	n.found.cursor = cursorAt(b, n.found.Next)
	if n.past {
		if err := n.found.save(n.req.Dir); err != nil {
			return nil, err
		}
		at = n.found.Next
	}
	return head(b, i, at)
}

// locate finds the record's row.
func (n *narrowed) locate(b *sdk.Batch) (int, error) {
	span, at, rows := b.Spans[0], n.req.Position, b.Frame.NumRecords()
	i := sort.Search(rows, func(i int) bool { return b.Frame.Position(i) >= at })
	switch {
	case n.req.Incarnation != "" && n.req.Incarnation != span.Stream.Incarnation:
		return 0, fmt.Errorf("the stream is read as %s now", span.Stream)
	case span.From > at:
		return 0, notNext(span.From, at)
	case i == rows || b.Frame.Position(i) != at:
		return 0, fmt.Errorf("no record begins at position %d; take the position from the message of the halt", at)
	}
	return i, nil
}

func recordAt(pipeline string, b *sdk.Batch, i int) *Record {
	next := b.Spans[0].Next
	if i+1 < b.Frame.NumRecords() {
		next = b.Frame.Position(i + 1)
	}
	var row frame.Record
	b.Frame.Record(i, &row)
	return newRecord(pipeline, b.Spans[0].Stream, &row, next)
}

// head copies the first n rows of b, with a span that ends at next.
func head(b *sdk.Batch, n int, next int64) (*sdk.Batch, error) {
	rows, s := make([]frame.Record, n), b.Spans[0]
	for i := range rows {
		b.Frame.Record(i, &rows[i])
	}
	out, err := batchOf(sdk.Span{Stream: s.Stream, Run: s.Run, From: s.From, Next: next}, rows...)
	if err != nil {
		return nil, err
	}
	out.Cursors = slices.DeleteFunc(slices.Clone(b.Cursors), func(c sdk.Cursor) bool { return c.Position > next })
	return out, nil
}

func batchOf(span sdk.Span, rows ...frame.Record) (*sdk.Batch, error) {
	var b frame.Builder
	stream := b.Stream(span.Stream)
	for i := range rows {
		b.Append(stream, &rows[i])
	}
	encoded, err := b.Encode(nil)
	if err != nil {
		return nil, err
	}
	view, err := frame.Open(encoded)
	return &sdk.Batch{Frame: view, Spans: []sdk.Span{span}}, err
}
