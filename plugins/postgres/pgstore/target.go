package pgstore

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
)

// foundSetBack, as a target's file, keeps up a refusal when later DDL hides the signs of the restore.
const foundSetBack = -2

type setBackError struct{ error }

func (st *Store) openRaw(ctx context.Context, conn *pgx.Conn) error {
	if same, err := st.isRecorded(ctx, conn); same || err != nil {
		return err
	}
	err := inTx(ctx, conn, func(tx pgx.Tx) error { return st.checkTarget(ctx, tx) })
	if refusal, ok := errors.AsType[setBackError](err); ok {
		_, err = conn.Exec(ctx, st.t.expand("update {targets} set file = $2 where target = $1"), st.target, foundSetBack)
		return errors.Join(refusal.error, err)
	}
	return err
}

// isRecorded takes no lock, since that would be a write and wait for a synchronous standby.
func (st *Store) isRecorded(ctx context.Context, conn *pgx.Conn) (same bool, err error) {
	err = conn.QueryRow(ctx, st.t.expand("select exists (select from {targets} where target = $1 and table_oid = $2 and file = $3)"),
		unprepared, st.target, st.table.OID, st.table.File).Scan(&same)
	return same, err
}

// checkTarget makes sure that the coverage is about this very table. One that
// was emptied, or dropped and made again, does not hold what the coverage
// says: positions would be skipped that are nowhere.
func (st *Store) checkTarget(ctx context.Context, tx pgx.Tx) error {
	was := &Target{}
	err := tx.QueryRow(ctx, "select table_oid, file from "+st.t.targets+" where target = $1 for update", unprepared, st.target).Scan(&was.OID, &was.File)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		was = nil
	case err != nil || was.OID == st.table.OID && was.File == st.table.File:
		return err
	}
	if err := st.checkChanged(ctx, tx, was); err != nil {
		return err
	}
	_, err = tx.Exec(ctx, "insert into "+st.t.targets+" values ($1, $2, $3) on conflict (target) do update set table_oid = excluded.table_oid, file = excluded.file",
		st.target, st.table.OID, st.table.File)
	return err
}

const holdsSQL = `with held as not materialized (select lane, next_position > raw_floor as unpruned
		from {coverage} c join {streams} s on s.id = c.stream where target = $1 and reason = '')
	select exists (select from held where lane = 'raw' and unpruned), exists (select from held where lane = '')`

// checkChanged gets nil for a new table, or one that a person has vouched for.
func (st *Store) checkChanged(ctx context.Context, tx pgx.Tx, was *Target) error {
	if err := tx.SendBatch(ctx, rawread.Locked(st.table.SQL)).Close(); err != nil {
		return err
	}
	var gates, holds, empty bool
	err := tx.QueryRow(ctx, st.t.expand(holdsSQL)+", not exists (select from "+st.table.SQL+")", unprepared, st.target).Scan(&gates, &holds, &empty)
	if err == nil && empty && was != nil && was.File == emptiedOnPurpose {
		gates, err = false, st.pruneAll(ctx, tx)
	}
	switch {
	case err != nil:
		return err
	case empty:
		return st.lostRows(ctx, tx, gates, st.errWithoutRows("is empty"))
	case was == nil || !gates && !holds:
		return st.forgetWitnesses(ctx, tx)
	case was.OID != st.table.OID:
		return st.lostRows(ctx, tx, gates, st.errAnother())
	}
	return st.checkRewritten(ctx, tx, gates, was.File == foundSetBack)
}

// checkRewritten refuses a secondary too, since a refill would undo deletions that may be meant.
func (st *Store) checkRewritten(ctx context.Context, tx pgx.Tx, gates, refusedBefore bool) error {
	switch e, err := st.examine(ctx, tx); {
	case err != nil:
		return err
	case e.missing && (e.reloaded || refusedBefore):
		return setBackError{st.errSetBack(gates)}
	case e.missing:
		st.warnOfRewrite(" and lacks one of its latest rows. If you deleted or detached that", gates)
	case (e.reloaded || !e.witnessed) && !st.table.Partitioned: // whose file changes with each new partition
		st.warnOfRewrite(". After ALTER TABLE, VACUUM FULL or the like", gates)
	}
	return nil
}

// lostRows refuses a gating table. A secondary forgets what it held, from which the
// host sees that it is to be filled again.
func (st *Store) lostRows(ctx context.Context, tx pgx.Tx, gates bool, refusal error) error {
	if gates {
		return refusal
	}
	return st.forgetOwn(ctx, tx)
}
