package typedtable

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/postgres/verdict"
)

// maxWindow is how many statements of one row each are sent in one round trip.
const maxWindow = 256

// prepare also explains the statements, which checks their privileges without firing a
// trigger. It adds the signature because a type's name may come to mean another type.
func (w *Writer) prepare(ctx context.Context, t *target) error {
	explained := &pgconn.Batch{}
	for _, s := range t.statements() {
		sql := s.sql + " -- " + t.rel.signature
		prepared, err := w.conn.Prepare(ctx, sql, sql)
		if err != nil {
			return err
		}
		*s.name = prepared.Name
		explained.ExecParams("explain "+sql, make([][]byte, len(prepared.ParamOIDs)), nil, nil, nil)
	}
	return w.conn.PgConn().ExecBatch(ctx, explained).Close()
}

// rowStatement writes one row. name is where its target keeps it.
type rowStatement struct {
	name *string
	sql  string
}

func (t *target) statements() []rowStatement {
	source := t.parametersSQL()
	put := rowStatement{&t.put, t.putSQL(source)}
	if !t.upsert {
		return []rowStatement{put}
	}
	return []rowStatement{put, {&t.patch, t.patchSQL(source)}, {&t.remove, t.removeSQL(source)}}
}

func (r row) statement() string {
	switch {
	case r.deletes():
		return r.target.remove
	case r.partial():
		return r.target.patch
	}
	return r.target.put
}

// sendAll writes rows one by one, and fails if the table refuses any.
func (w *Writer) sendAll(ctx context.Context, rows []row) error {
	if err := w.exec(ctx, ""); err != nil {
		return err
	}
	for window := range slices.Chunk(rows, maxWindow) {
		b := &pgconn.Batch{}
		if _, err := w.queue(b, window); err != nil {
			return err
		}
		if _, err := w.send(ctx, b, 0, window); err != nil {
			return err
		}
	}
	return nil
}

var binaryFormat = []int16{pgx.BinaryFormatCode}

// queue adds a statement for each row. An error is about rows[at].
func (w *Writer) queue(b *pgconn.Batch, rows []row) (at int, err error) {
	var params [][]byte
	for i, r := range rows {
		fields, err := r.appendTo(w.buf[:0])
		if err != nil {
			return i, err
		}
		params = splitFields(params[:0], fields)
		b.ExecPrepared(r.statement(), params, binaryFormat, nil)
		w.recycle(fields)
	}
	return 0, nil
}

func splitFields(out [][]byte, fields []byte) [][]byte {
	for len(fields) > 0 {
		if n := int32(be.Uint32(fields)); n < 0 {
			out, fields = append(out, nil), fields[4:]
		} else {
			out, fields = append(out, fields[4:4+n]), fields[4+n:]
		}
	}
	return out
}

// send runs a batch in which leading statements come before those of the rows. An
// error is about rows[at] if there is such a row.
func (w *Writer) send(ctx context.Context, b *pgconn.Batch, leading int, rows []row) (at int, err error) {
	results, err := w.conn.PgConn().ExecBatch(ctx, b).ReadAll()
	faultpoint.Hit("copying")
	at = -leading
	for _, res := range results {
		if res.Err != nil {
			break
		}
		if err == nil && at >= 0 && rows[at].target.dropped(res.CommandTag, 1) {
			return at, verdict.ErrDropped
		}
		at++
	}
	return at, err
}

// recycle keeps a buffer unless a large record has made it grow.
func (w *Writer) recycle(buf []byte) {
	if cap(buf) <= 256<<10 {
		w.buf = buf
	}
}
