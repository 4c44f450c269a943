package main

import (
	"context"
	"database/sql"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// Prune deletes rows in the transaction in which the ledger voids their positions.
func (s *sink) Prune(ctx context.Context, prunes []sdk.Prune, dryRun bool) (out []sdk.Pruned, err error) {
	err = s.db.transact(ctx, !dryRun, func(tx *sql.Tx, book *ledger.Tx) (err error) {
		out, err = book.Prune(prunes, dryRun, func(p sdk.Prune) (int64, int64, error) { return prune(tx, p, dryRun) })
		return err
	})
	return out, err
}

func prune(tx *sql.Tx, p sdk.Prune, dryRun bool) (floor, rows int64, err error) {
	if floor, err = firstKept(tx, p); err != nil {
		return 0, 0, err
	}
	below, args := ofStream+` and position < ?`, streamAnd(p.Stream, floor)
	if err = tx.QueryRow(`select count(*)`+below, args...).Scan(&rows); err == nil && !dryRun {
		_, err = tx.Exec(`delete`+below, args...)
	}
	return floor, rows, err
}

// firstKept stops at the first row that is too young or has no timestamp.
func firstKept(tx *sql.Tx, p sdk.Prune) (int64, error) {
	if p.OlderThan.IsZero() {
		return p.Below, nil
	}
	var young sql.NullInt64
	err := tx.QueryRow(`select min(position)`+ofStream+` and position < ? and (timestamp_ms >= ? or timestamp_ms = -1)`,
		streamAnd(p.Stream, p.Below, p.OlderThan.UnixMilli())...).Scan(&young)
	if !young.Valid {
		return p.Below, err
	}
	return young.Int64, err
}
