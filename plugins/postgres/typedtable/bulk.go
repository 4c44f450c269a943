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

// A table's rows are few below both of these. COPY is quicker for more, even nearby,
// and does not hold them in memory.
const (
	fewRows  = 16
	fewBytes = 32 << 10
)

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
	case t.takesCopy() && !b.sparesCopy(t, rows):
		return b.copy(ctx, t, fmt.Sprintf("copy %s (%s) from stdin (format binary)", t.name, list(t.written(), field.quoted)), rows)
	case len(rows) < stageFrom:
		return b.addSingles(ctx, rows)
	}
	return b.copy(ctx, t, b.w.stageSQL(t, rows), rows)
}

// sparesCopy allows for the two round trips that singles take. Rules and triggers could tell them from a COPY.
func (b *bulk) sparesCopy(t *target, rows []row) bool {
	return b.tables > 2 && !t.rel.reacts && len(rows) < fewRows && b.w.small(rows)
}

// small leaves it to the sending to report a row that cannot be encoded.
func (w *Writer) small(rows []row) bool {
	buf, err := w.buf[:0], error(nil)
	for i := 0; i < len(rows) && err == nil && len(buf) < fewBytes; i++ {
		buf, err = rows[i].appendTo(buf)
	}
	w.recycle(buf)
	return len(buf) < fewBytes
}

func (b *bulk) addSingles(ctx context.Context, rows []row) error {
	if b.singles = append(b.singles, rows...); b.tables > 1 && b.w.small(rows) {
		return nil
	}
	return b.flush(ctx)
}

func (b *bulk) flush(ctx context.Context) error {
	rows := b.singles
	b.singles = nil
	return b.w.sendAll(ctx, rows)
}

// upsert writes each key's first row, then its second, and so on while that pays.
func (b *bulk) upsert(ctx context.Context, t *target, rows []row) error {
	for range maxStages {
		first, rest, err := t.fold(rows)
		if err != nil {
			return err
		}
		if len(first) < stageFrom {
			return b.addSingles(ctx, slices.Concat(first, rest))
		}
		if err := b.copy(ctx, t, b.w.stageSQL(t, first), first); err != nil {
			return err
		}
		rows = rest
	}
	return b.addSingles(ctx, rows)
}

// copy sends the singles first: its rows may refer to them.
func (b *bulk) copy(ctx context.Context, t *target, sql string, rows []row) error {
	if len(b.singles) > 0 {
		if err := b.flush(ctx); err != nil {
			return err
		}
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
