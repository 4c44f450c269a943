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
const DomainNotNullSQL = `(with recursive chain (base, required) as (select atttypid, false
	union all select typbasetype, typnotnull from chain join pg_type d on d.oid = base where d.typtype = 'd') select bool_or(required) from chain)`

// HasDefaultSQL is true for a row of pg_attribute whose column fills itself in.
const HasDefaultSQL = `(atthasdef or attidentity <> '' or (select typdefault is not null from pg_type where oid = atttypid))`

// triggeredSQL looks for a trigger that runs before each insert, also on a partition.
const triggeredSQL = `exists (select from pg_trigger
	where tgtype & 7 = 7 and (tgrelid = attrelid or tgrelid in (select relid from pg_partition_tree(attrelid))))`

// columnsSQL trusts triggers to fill in domains if $2 is true. They can, but only for COPY.
const columnsSQL = `select attname::text, format_type(atttypid, null),
	(attnotnull or ` + DomainNotNullSQL + ` and not ($2 and ` + triggeredSQL + `)) and not ` + HasDefaultSQL + `
	from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped`

// CheckColumns tells a table that has stopped taking any row from one that refuses some.
func (t *Table) CheckColumns(ctx context.Context, conn *pgx.Conn) error {
	rows, _ := conn.Query(ctx, columnsSQL, t.OID, false)
	if err := checkColumns(rows); err != nil {
		return fmt.Errorf("table %s: %w", t.sql, err)
	}
	return nil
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
