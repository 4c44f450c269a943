package typedtable

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
)

// Writer writes through one connection. It is not safe for concurrent use.
type Writer struct {
	cfg     Config
	conn    *pgx.Conn
	store   *pgstore.Store
	routes  map[route]*target
	targets map[string]*target
	walked  map[string]time.Time // when each table's partitions were checked
	labels  map[string][]string  // of the notes, by table

	// pending are statements that travel with the next ones, to save a round trip.
	pending string
	stages  int
	in      copyrow.Reader
	buf     []byte // of a single row
}

// NewWriter returns a writer on conn, which stays the caller's. The pattern must
// have been resolved.
func NewWriter(cfg Config, conn *pgx.Conn, store *pgstore.Store) *Writer {
	cfg.examined = cmp.Or(cfg.examined, &examined{})
	return &Writer{cfg: cfg, conn: conn, store: store, routes: map[route]*target{}, targets: map[string]*target{}, labels: map[string][]string{}, walked: map[string]time.Time{}}
}

// Forget has every table examined again before it is written.
func (w *Writer) Forget() {
	clear(w.routes)
	clear(w.targets)
	w.cfg.examined.targets.Clear()
}

// Way says how a transaction is written.
type Way struct {
	// Careful is slower, and keeps the records that a table refuses instead of failing.
	Careful bool
	// Alone makes the sink's other transactions wait, on all hosts.
	Alone bool
}

// Kept are the positions of the records that a table refused, ascending.
type Kept map[*Piece][]int64

// Write opens a transaction and writes the pieces' rows and refused records. The
// caller commits it, or rolls it back after an error.
func (w *Writer) Write(ctx context.Context, pieces []*Piece, way Way) (Kept, error) {
	k, err := w.gather(ctx, pieces)
	if err != nil {
		return nil, err
	}
	defer func() { w.pending = "" }()
	retry := slices.ContainsFunc(pieces, (*Piece).retries)
	way.Careful = way.Careful || retry && w.cfg.Upsert
	way.Alone = way.Alone || retry && w.cfg.Upsert || w.cfg.RememberDeletes && slices.ContainsFunc(k.rows, row.deletes)
	w.begin(k, way)
	if err := w.admit(ctx, k, pieces); err != nil {
		return nil, explain(err)
	}
	kept, err := w.writeRows(ctx, k, way.Careful)
	if err == nil {
		err = w.finish(ctx, k, retry)
	}
	return kept, explain(err)
}

func (w *Writer) admit(ctx context.Context, k *work, pieces []*Piece) (err error) {
	if slices.ContainsFunc(pieces, (*Piece).retries) {
		err = w.admitRetries(ctx, k, pieces)
	}
	if err == nil && w.cfg.RememberDeletes {
		err = w.dropLate(ctx, k)
	}
	return err
}

// turnLock is the first half of the key of the lock by which writers take turns.
// Unlike a lock on the table, it is not in the way of autovacuum.
const turnLock = 0x74776774

func (w *Writer) begin(k *work, way Way) {
	lock := "pg_advisory_xact_lock_shared"
	if way.Alone {
		lock = "pg_advisory_xact_lock"
	}
	w.stages = 0
	w.pending = fmt.Sprintf("begin isolation level read committed; set local jit = off; select %s(%d, %d); ", lock, turnLock, crc32.ChecksumIEEE([]byte(w.cfg.Pattern.String()))>>1)
	for _, t := range k.targets {
		w.pending += t.rel.pinSQL(t.name, w.partitionsDue(t))
	}
	w.pending += k.pinDefaultsSQL(way.Careful)
}

func (w *Writer) writeRows(ctx context.Context, k *work, careful bool) (Kept, error) {
	if careful {
		causes, err := w.sift(ctx, filter(k.rows, func(r row) bool { return k.doubts[r.record()] == nil }))
		if err != nil {
			return nil, err
		}
		maps.Copy(causes, k.doubts)
		return k.refuse(causes)
	}
	return nil, k.suspect(w.writeAll(ctx, k))
}

// writeAll fails if a table refuses any row.
func (w *Writer) writeAll(ctx context.Context, k *work) error {
	if slices.ContainsFunc(k.rows, row.mayCascade) {
		return w.sendInOrder(ctx, k)
	}
	b := bulk{w: w, tables: len(k.targets)}
	for _, t := range k.targets {
		if err := b.write(ctx, t, k.rowsOf(t)); err != nil {
			return err
		}
	}
	return b.flush(ctx)
}

// finish writes the refused records first: they decide whether deletes are noted.
func (w *Writer) finish(ctx context.Context, k *work, retry bool) error {
	if err := w.keep(ctx, k.refusals); err != nil || !w.cfg.Upsert {
		return err
	}
	for _, t := range k.targets {
		err := w.noteDeleted(ctx, t, k.rowsOf(t))
		if err == nil && retry {
			err = w.clearDeleted(ctx, t)
		}
		if err != nil {
			return fmt.Errorf("note deleted keys in %s: %w", t.deleted, err)
		}
	}
	return nil
}

// exec runs what is pending, and then sql, which may be empty.
func (w *Writer) exec(ctx context.Context, sql string) error {
	if sql = w.withPending(sql); sql == "" {
		return nil
	}
	return w.conn.PgConn().Exec(ctx, sql).Close()
}

func (w *Writer) withPending(sql string) string {
	sql, w.pending = w.pending+sql, ""
	return sql
}
