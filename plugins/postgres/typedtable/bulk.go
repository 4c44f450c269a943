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

// bulk writes a transaction table by table, and fails if one refuses any row.
type bulk struct {
	w      *Writer
	tables int
	// singles are rows still to be sent one by one. They wait for those of the next
	// tables, so that a trickle into many does not cost a round trip for each.
	singles []row
}

func (b *bulk) write(ctx context.Context, t *target, rows []row) error {
	switch {
	case t.upsert:
		return b.upsert(ctx, t, rows)
	case len(rows) < stageFrom && !b.copiesFew(t):
		b.singles = append(b.singles, rows...)
		return nil
	case t.takesCopy():
		return b.copy(ctx, t, fmt.Sprintf("copy %s (%s) from stdin (format binary)", t.name, list(t.written(), field.quoted)), rows)
	}
	return b.copy(ctx, t, b.w.stageSQL(t, rows), rows)
}

// copiesFew reports that even a few rows go by COPY: singles take two round trips, and
// rules and triggers can tell the difference.
func (b *bulk) copiesFew(t *target) bool { return t.takesCopy() && (b.tables <= 2 || t.rel.reacts) }

// upsert writes each key's first row, then its second, and so on while that pays.
func (b *bulk) upsert(ctx context.Context, t *target, rows []row) error {
	for range maxStages {
		first, rest, err := t.fold(rows)
		if err != nil {
			return err
		}
		if len(first) < stageFrom {
			rows = slices.Concat(first, rest)
			break
		}
		if err := b.copy(ctx, t, b.w.stageSQL(t, first), first); err != nil {
			return err
		}
		rows = rest
	}
	b.singles = append(b.singles, rows...)
	return nil
}

// copy sends the singles first: its rows may refer to them.
func (b *bulk) copy(ctx context.Context, t *target, sql string, rows []row) error {
	if len(b.singles) > 0 {
		if err := b.w.sendAll(ctx, b.singles); err != nil {
			return err
		}
		b.singles = nil
	}
	return b.w.copy(ctx, t, sql, rows)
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
