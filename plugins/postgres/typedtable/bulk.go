package typedtable

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/plugins/postgres/verdict"
)

// stageFrom is the number of rows from which a staging table pays.
const stageFrom = 64

// bulk writes the rows of one table, and fails if it refuses any.
func (w *Writer) bulk(ctx context.Context, t *target, rows []row) (err error) {
	if t.takesCopy() {
		return w.copy(ctx, t, fmt.Sprintf("copy %s (%s) from stdin (format binary)", t.name, list(t.written(), field.quoted)), rows)
	}
	var rest []row
	if t.upsert {
		if rows, rest, err = t.fold(rows); err != nil {
			return err
		}
	}
	if len(rows) < stageFrom {
		return w.sendAll(ctx, slices.Concat(rows, rest))
	}
	if err := w.copy(ctx, t, w.stageSQL(t, rows), rows); err != nil {
		return err
	}
	return w.sendAll(ctx, rest)
}

func (t *target) takesCopy() bool {
	return !t.upsert && !t.rel.rowSecurity && !slices.ContainsFunc(t.fields, func(f field) bool { return f.typ.Parsed() })
}

// stageSQL goes through a temporary table that ends with the transaction: one that
// lasted would hold back the server's oldest transaction id.
func (w *Writer) stageSQL(t *target, rows []row) string {
	w.stages++
	stage := fmt.Sprint("pg_temp.twg_stage_", w.stages)
	sql := fmt.Sprintf("create temporary table %s (%s) on commit drop; copy %[1]s from stdin (format binary); ",
		stage, list(t.inputs(), func(in input) string { return in.name + " " + in.typ }))
	if slices.ContainsFunc(rows, row.deletes) {
		sql += t.removeSQL(stage) + "; "
	}
	if slices.ContainsFunc(rows, row.partial) {
		return sql + t.patchSQL(stage)
	}
	return sql + t.putSQL(stage)
}

// copy runs statements of which one is a COPY, in one round trip.
func (w *Writer) copy(ctx context.Context, t *target, sql string, rows []row) error {
	in := &copyStream{rows: rows, fields: uint16(len(t.inputs())), buf: append(w.buf[:0], copyrow.Header...)}
	tag, err := w.conn.PgConn().CopyFrom(ctx, in, w.withPending(sql))
	if w.conn.IsClosed() { // the driver may still be reading the stream
		return err
	}
	w.recycle(in.buf)
	switch {
	case in.err != nil && verdict.Code(err) == queryCanceled:
		return in.err
	case err == nil && t.dropped(tag, len(rows)):
		return verdict.ErrDropped
	}
	return err
}

// recycle keeps a buffer unless a large record has made it grow.
func (w *Writer) recycle(buf []byte) {
	if cap(buf) <= 4*chunk {
		w.buf = buf
	}
}

// chunk is how much is encoded ahead of what the connection has taken.
const chunk = 64 << 10

// copyStream encodes rows as it is read.
type copyStream struct {
	rows   []row
	fields uint16
	buf    []byte
	read   int
	ended  bool
	err    error
}

func (s *copyStream) Read(p []byte) (int, error) {
	if !s.ended && len(s.buf)-s.read < len(p) {
		if s.err = s.fill(); s.err != nil {
			return 0, s.err
		}
	}
	if s.read == len(s.buf) {
		faultpoint.Hit("copying")
		return 0, io.EOF
	}
	n := copy(p, s.buf[s.read:])
	s.read += n
	return n, nil
}

func (s *copyStream) fill() (err error) {
	s.buf, s.read = append(s.buf[:0], s.buf[s.read:]...), 0
	for ; len(s.buf) < chunk && len(s.rows) > 0; s.rows = s.rows[1:] {
		if s.buf, err = s.rows[0].appendTo(be.AppendUint16(s.buf, s.fields)); err != nil {
			return err
		}
	}
	if len(s.rows) == 0 {
		s.buf, s.ended = append(s.buf, copyrow.Trailer...), true
	}
	return nil
}
