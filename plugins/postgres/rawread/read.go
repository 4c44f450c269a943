package rawread

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// maxSpans is how many spans one statement asks for. Their rows need no bound: a frame
// is handed on as soon as it is full, and the server waits meanwhile.
const maxSpans = 1024

// Read gives batches whose spans join and make up the given ones, in their order. It
// needs a transaction with ByKey, and the table's name quoted. A batch is valid until
// give returns. After an error the connection may be closed.
func Read(ctx context.Context, conn *pgx.Conn, table string, spans []sdk.Span, give func(*sdk.Batch) error) error {
	framer := sinkkit.NewFramer(sdk.Stream{}, sdk.DefaultLimits, give)
	for some := range slices.Chunk(spans, maxSpans) {
		r := &reader{spans: some, framer: framer}
		if err := r.read(ctx, conn, table); err != nil {
			return err
		}
	}
	return nil
}

// reader frames the rows of one statement.
type reader struct {
	spans []sdk.Span
	done  int // spans[done] is being read

	framer *sinkkit.Framer
	prefix uint16
	at     int64 // behind the last row
	rec    frame.Record
}

func (r *reader) read(ctx context.Context, conn *pgx.Conn, table string) error {
	if err := r.begin(); err != nil {
		return err
	}
	if err := query(ctx, conn, table, r.spans, r.row); err != nil {
		return err
	}
	return r.advance(len(r.spans))
}

func (r *reader) begin() error {
	s := r.spans[r.done]
	if err := r.framer.Switch(s.Stream); err != nil {
		return err
	}
	r.prefix, r.at = Prefix(s.Stream), s.From
	return r.framer.Begin(s.From)
}

// advance ends the spans before the given one, also those without rows.
func (r *reader) advance(span int) (err error) {
	for r.done < span && err == nil {
		r.framer.End(r.spans[r.done].Next)
		r.done++
		if err = r.framer.Flush(); err == nil && r.done < len(r.spans) {
			err = r.begin()
		}
	}
	return err
}

func (r *reader) row(span int, cols [][]byte) error {
	if span < r.done || span >= len(r.spans) {
		return errors.New("the server sent rows out of order")
	}
	if err := r.advance(span); err != nil {
		return err
	}
	return r.add(cols)
}

func (r *reader) add(cols [][]byte) error {
	id, err := decode(cols, &r.rec)
	if err != nil {
		return err
	}
	p := r.rec.Position
	if p < r.at || uint64(p)|uint64(r.prefix)<<48 != be.Uint64(id) {
		return sdk.Errorf(sdk.KindFatal, "", "record %x has position %d: a position is there twice, or the id is another record's; a person has to look at the table", id, p)
	}
	r.at = p + 1
	return r.framer.Add(&r.rec, id)
}
