package typedtable

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
)

// ReadTable implements sdk.TableReader, in a transaction of the caller's.
func (w *Writer) ReadTable(ctx context.Context, q sdk.TableQuery, f func([]string) error) error {
	c := w.cfg.contract(q.Contract)
	if c == nil {
		return sdk.Errorf(sdk.KindFatal, "", "the sink was not configured with contract %q", q.Contract)
	}
	tables, err := w.store.TablesOf(ctx, w.conn, c.Name)
	for i := 0; err == nil && i < len(tables); i++ {
		err = w.read(ctx, c, tables[i], q, f)
	}
	return err
}

func (w *Writer) read(ctx context.Context, c *sdk.Contract, table string, q sdk.TableQuery, f func([]string) error) error {
	if err := w.conn.SendBatch(ctx, rawread.Locked(table)).Close(); err != nil {
		return err
	}
	sql, args := readSQL(c, table, q)
	var values []string
	rows, _ := w.conn.Query(ctx, sql, args...)
	_, err := pgx.ForEachRow(rows, []any{&values}, func() error { return f(values) })
	return err
}

func readSQL(c *sdk.Contract, table string, q sdk.TableQuery) (sql string, args []any) {
	sql = "select array[" + list(q.Columns, func(name string) string { return asText(c, name) }) + "] from " + table + " where true"
	if q.NotNull != "" {
		sql += " and " + quote(q.NotNull) + " is not null"
	}
	if !q.Since.IsZero() && c.EventTime != "" {
		return sql + " and " + quote(c.EventTime) + " >= $1", []any{q.Since}
	}
	return sql, nil
}

func asText(c *sdk.Contract, name string) string {
	value := quote(name)
	if slices.ContainsFunc(c.Columns, func(col sdk.Column) bool { return col.Name == name && col.Type.Kind == sdk.TypeTimestamp }) {
		value = "(extract(epoch from " + value + ") * 1000000)::bigint"
	}
	return "coalesce(" + value + "::text, '')"
}
