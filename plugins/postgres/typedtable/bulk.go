package typedtable

import (
	"context"
	"fmt"
	"slices"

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
	w.in.Reset(t.encoder(rows))
	tag, err := w.conn.PgConn().CopyFrom(ctx, &w.in, w.withPending(sql))
	if w.conn.IsClosed() { // the driver may still be reading the stream
		return err
	}
	switch {
	case w.in.Err() != nil && verdict.Code(err) == queryCanceled:
		return w.in.Err()
	case err == nil && t.dropped(tag, len(rows)):
		return verdict.ErrDropped
	}
	return err
}

// encoder gives the rows one by one.
func (t *target) encoder(rows []row) copyrow.Next {
	fields := uint16(len(t.inputs()))
	return func(dst []byte) ([]byte, error) {
		if len(rows) == 0 {
			return dst, copyrow.ErrDone
		}
		next := rows[0]
		rows = rows[1:]
		return next.appendTo(be.AppendUint16(dst, fields))
	}
}
