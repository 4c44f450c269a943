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

const columnsSQL = `select attname::text, format_type(atttypid, null), attnotnull and not atthasdef and attidentity = '' and attgenerated = '', attgenerated <> ''
	from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped`

// CheckColumns tells a table that has stopped taking any row from one that refuses some.
func (t *Table) CheckColumns(ctx context.Context, conn *pgx.Conn) error {
	rows, _ := conn.Query(ctx, columnsSQL, t.OID)
	err := checkColumns(rows)
	if err == nil {
		err = t.checkDomains(ctx, conn)
	}
	if err != nil {
		return fmt.Errorf("table %s: %w", t.sql, err)
	}
	return nil
}

func (t *Table) checkDomains(ctx context.Context, conn *pgx.Conn) error {
	name, err := t.UnfilledDomain(ctx, conn)
	if name == "" {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "column %q has a domain that takes no null; give the column a default", name)
}

func checkColumns(rows pgx.Rows) error {
	type column struct {
		Name, Type      string
		Must, Generated bool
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
		case ours && c.Generated:
			problems = append(problems, fmt.Sprintf("column %q is generated, but twg must write it (drop its expression, or replace it if it is virtual)", c.Name))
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
