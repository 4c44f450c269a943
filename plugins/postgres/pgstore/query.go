package pgstore

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// querier is a connection or a transaction.
type querier interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// unprepared, as the first argument, saves a round trip for a query that a connection runs once.
const unprepared = pgx.QueryExecModeExec

// keyedBatch begins a batch whose statements find their rows by index, as do the later
// ones of its transaction. The server keeps a plan while the tables grow, and one made for
// a few streams would read all of thousands for each. JIT is off because the scans that
// remain now count as expensive.
//
// For the same reason, statements look up each element of an array instead of joining it.
// They take it as (select $1): a planner that saw its length would plan each call anew.
func keyedBatch() *pgx.Batch {
	b := &pgx.Batch{}
	b.Queue("select set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)")
	return b
}

// unkeyed undoes what a keyedBatch has set.
const unkeyed = "select set_config('enable_seqscan', null, true), set_config('jit', null, true)"

// forEach runs a query in a keyedBatch, and calls f once each row is in into.
func forEach(ctx context.Context, q querier, sql string, args, into []any, f func() error) error {
	return forEachAfter(ctx, q, keyedBatch(), sql, args, into, f)
}

func forEachAfter(ctx context.Context, q querier, b *pgx.Batch, sql string, args, into []any, f func() error) error {
	b.Queue(sql, args...).Query(func(rows pgx.Rows) error {
		_, err := pgx.ForEachRow(rows, into, f)
		return err
	})
	return q.SendBatch(ctx, b).Close()
}

// begin begins a transaction of the store. It holds rows that others wait for,
// the next owner of a stream among them, and takes a few round trips: one whose
// client stands still between two of them is ended soon. The access mode is
// left to the server's default: one that was made read-only must stay so.
const begin = "begin isolation level read committed; set local idle_in_transaction_session_timeout = '5s'"

// Literal quotes text for SQL, whatever standard_conforming_strings is.
func Literal(s string) string {
	s = "'" + strings.NewReplacer("'", "''", `\`, `\\`, "\x00", "\uFFFD").Replace(s) + "'"
	if strings.Contains(s, `\`) {
		return "E" + s
	}
	return s
}

// inTx runs f in a transaction.
func inTx(ctx context.Context, conn *pgx.Conn, f func(pgx.Tx) error) error {
	return pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{BeginQuery: begin}, f)
}
