package rawtable

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// types of the raw columns, as format_type writes them.
var types = map[string]string{
	"_twg_record_id": "uuid", "cluster": "text", "topic": "text", "incarnation": "text", "partition": "integer",
	"position": "bigint", "timestamp_ms": "bigint", "key": "bytea", "value": "bytea", "headers": "bytea[]",
}

// DomainNotNullSQL is true for a row of pg_attribute whose type, or one that it is based on, is a
// domain that is not null. If such a column is left out, COPY stores a null and INSERT fails.
// Built-in types, below 16384, spare it the scan.
const DomainNotNullSQL = `(atttypid >= 16384 and atttypid in (with recursive required (id) as (select oid from pg_type where typnotnull
	union select d.oid from required join pg_type d on d.typbasetype = id) select id from required))`

// HasDefaultSQL is true for a row of pg_attribute whose column fills itself in.
const HasDefaultSQL = `(atthasdef or attidentity <> '' or (select typdefault is not null from pg_type where oid = atttypid))`

const columnsSQL = `select attname::text, format_type(atttypid, null), attnotnull and not atthasdef and attidentity = '' and attgenerated = ''
	from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped`

const unfilledDomainSQL = `select coalesce(min(attname::text), '') from pg_attribute
	where attrelid = $1 and ` + DomainNotNullSQL + ` and not ` + HasDefaultSQL

func (t *Table) readUnfilledDomain(row pgx.Row) error { return row.Scan(&t.UnfilledDomain) }

// CheckColumns tells a table that has stopped taking any row from one that refuses some.
func (t *Table) CheckColumns(ctx context.Context, conn *pgx.Conn) error {
	b := &pgx.Batch{}
	b.Queue(columnsSQL, t.OID).Query(checkColumns)
	b.Queue(unfilledDomainSQL, t.OID).QueryRow(checkDomains)
	if err := conn.SendBatch(ctx, b).Close(); err != nil {
		return fmt.Errorf("table %s: %w", t.sql, err)
	}
	return nil
}

func checkDomains(row pgx.Row) error {
	var name string
	if err := row.Scan(&name); err != nil || name == "" {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "column %q has a domain that is not null; give the column a default", name)
}

func checkColumns(rows pgx.Rows) error {
	type column struct {
		Name, Type string
		Must       bool
	}
	have, err := pgx.CollectRows(rows, pgx.RowToStructByPos[column])
	if err != nil {
		return err
	}
	var problems []string
	found := map[string]bool{}
	for _, c := range have {
		want, ours := types[c.Name]
		found[c.Name] = true
		switch {
		case ours && c.Type != want:
			problems = append(problems, fmt.Sprintf("column %q is %s, not %s", c.Name, c.Type, want))
		case !ours && c.Must:
			problems = append(problems, fmt.Sprintf("column %q is not null, has no default, and is none of the raw columns", c.Name))
		}
	}
	for name, typ := range types {
		if !found[name] {
			problems = append(problems, fmt.Sprintf("column %q %s is missing", name, typ))
		}
	}
	if len(problems) > 0 && found["_twg_position"] {
		return sdk.Errorf(sdk.KindFatal, "", `it is a typed table and cannot take raw records; set mode = "append" or "upsert", or choose another table`)
	}
	if len(problems) > 0 {
		return sdk.Errorf(sdk.KindFatal, "", "it does not have the raw columns: %s", strings.Join(problems, "; "))
	}
	return nil
}
