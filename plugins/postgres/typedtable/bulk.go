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

// maxStages bounds a table's staging tables in one transaction, since each holds locks.
const maxStages = 4

// bulk writes the rows of one table, and fails if it refuses any.
func (w *Writer) bulk(ctx context.Context, t *target, rows []row) error {
	switch {
	case t.takesCopy():
		return w.copy(ctx, t, fmt.Sprintf("copy %s (%s) from stdin (format binary)", t.name, list(t.written(), field.quoted)), rows)
	case t.upsert:
		return w.upsert(ctx, t, rows)
	case len(rows) < stageFrom:
		return w.sendAll(ctx, rows)
	}
	return w.copy(ctx, t, w.stageSQL(t, rows), rows)
}

// upsert writes each key's first row, then its second, and so on while that pays.
func (w *Writer) upsert(ctx context.Context, t *target, rows []row) error {
	for range maxStages {
		first, rest, err := t.fold(rows)
		if err != nil {
			return err
		}
		if len(first) < stageFrom {
			return w.sendAll(ctx, slices.Concat(first, rest))
		}
		if err := w.copy(ctx, t, w.stageSQL(t, first), first); err != nil {
			return err
		}
		rows = rest
	}
	return w.sendAll(ctx, rows)
}

func (t *target) takesCopy() bool {
	return !t.upsert && !t.rel.rowSecurity && !t.parses()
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
