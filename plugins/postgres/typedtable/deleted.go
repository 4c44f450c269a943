package typedtable

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk"
)

// While a record may still be retried, TABLE_deleted has the versions of each key
// that the table itself cannot tell: of deleted keys, and of all keys if rows have
// no position or a trigger has kept theirs from advancing. Keys are text there, so
// a change of their type does not touch it. With RememberDeletes, deletes stay for good.
const (
	deletedLayout = `key_id uuid, key text not null, ` + streamLayout + `, event_time bigint, is_put boolean, primary key (` + deletedKey + `)`
	deletedKey    = keyInStream + `, position`
	keyInStream   = `key_id, cluster, topic, incarnation, partition`
)

func (r row) keyText() string { return r.textOf(r.target.contract.PrimaryKey) }

func (r row) textOf(columns []string) string {
	return list(columns, func(name string) string {
		c := r.target.index(name)
		return strconv.QuoteToASCII(string(copyvalue.Key(r.target.contract.Columns[c].Type, r.values.Columns[c], r.i)))
	})
}

func keyID(text string) [16]byte {
	sum := sha256.Sum256([]byte(text))
	return [16]byte(sum[:])
}

// awaitedSQL is true while a refused record may become a row of t.
func (w *Writer) awaitedSQL(ctx context.Context, t *target) (sql string, err error) {
	tables := []string{t.refused}
	if p := w.cfg.Pattern; p.byContract() && p.byTopic() {
		tables, err = w.store.RefusedTables(ctx, w.conn, t.stored)
	} else if p.byContract() {
		tables, err = w.store.RefusedTables(ctx, w.conn, "")
	}
	for _, name := range tables {
		sql += "exists (select from " + name + ") or "
	}
	return sql + "false", err
}

func (w *Writer) noteDeleted(ctx context.Context, t *target, rows []row) error {
	rows, err := w.untold(ctx, t, rows)
	if err != nil || len(rows) == 0 {
		return err
	}
	sql, err := w.awaitedSQL(ctx, t)
	if err != nil {
		return err
	}
	var awaited bool
	if err := w.conn.QueryRow(ctx, "select "+sql).Scan(&awaited); err != nil {
		return err
	}
	if rows = filter(rows, func(r row) bool { return awaited || t.remembers && r.deletes() }); len(rows) == 0 {
		return nil
	}
	return w.insertNotes(ctx, t, rows)
}

// untold returns the rows whose version the table may not show.
func (w *Writer) untold(ctx context.Context, t *target, rows []row) ([]row, error) {
	if !t.tracked || len(rows) == 0 {
		return rows, nil
	}
	if skipped, err := w.skippedUpdate(ctx, t); err != nil || skipped {
		return rows, err
	}
	return filter(rows, row.deletes), nil
}

// clearDeleted removes the notes once no record is awaited. Going by ctid spares
// one that another transaction renews meanwhile, for a record it has just refused.
func (w *Writer) clearDeleted(ctx context.Context, t *target) error {
	awaited, err := w.awaitedSQL(ctx, t)
	if err != nil {
		return err
	}
	if t.remembers {
		awaited += " or is_put is not true"
	}
	return w.exec(ctx, "delete from "+t.deleted+" where ctid = any(array(select ctid from "+t.deleted+" where not ("+awaited+") for update skip locked))")
}

// upgradeDeletedSQL is empty unless TABLE_deleted has one of twg's earlier layouts.
func (w *Writer) upgradeDeletedSQL(ctx context.Context, t *target) (string, error) {
	rel, err := describe(ctx, w.conn, t.deleted)
	if err != nil || rel == nil || rel.column("key_id") == nil {
		return "", err
	}
	sql, err := w.rekeyDeletedSQL(ctx, t)
	if rel.column("is_put") == nil {
		sql += " alter table " + t.deleted + " add column is_put boolean;"
	}
	return sql, err
}

// rekeyDeletedSQL is empty unless TABLE_deleted has the earlier key, without the position.
func (w *Writer) rekeyDeletedSQL(ctx context.Context, t *target) (string, error) {
	var name string
	err := w.conn.QueryRow(ctx, `select coalesce(min(conname::text), '') from pg_constraint where conrelid = to_regclass($1) and contype = 'p'
		and array(select attname::text from pg_attribute where attrelid = conrelid and attnum = any(conkey) order by attnum) = $2`,
		t.deleted, strings.Split(keyInStream, ", ")).Scan(&name)
	if name == "" {
		return "", err
	}
	return fmt.Sprintf(" alter table %s drop constraint %s, add primary key (%s);", t.deleted, quote(name), deletedKey), nil
}

// tryDeleted makes sure that the table is twg's before it clears anything.
func (w *Writer) tryDeleted(ctx context.Context, t *target) error {
	if !t.upsert {
		return nil
	}
	if err := w.checkDeleted(ctx, t); err != nil {
		return err
	}
	if err := w.insertNotes(ctx, t, nil); err != nil {
		return sideProblem(t.deleted, deletedLayout, err)
	}
	return w.clearDeleted(ctx, t)
}

// checkDeleted refuses partitions and children, among which a ctid names several notes.
func (w *Writer) checkDeleted(ctx context.Context, t *target) error {
	rel, err := w.usable(ctx, t.deleted, allCommands)
	if err == nil && (rel.partitioned || rel.inherited) {
		return sdk.Errorf(sdk.KindFatal, "", "%[1]s must be a plain table, without partitions or children, or deletes would be forgotten. Stop the hosts, copy its rows to a table made with (like %[1]s including all), and give that its name", t.deleted)
	}
	return err
}
