package rawtable

import (
	"context"
	"errors"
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

// describe checks a table: it is a permanent one, with the raw columns, and
// with a key on the record id that on conflict can use.
func describe(ctx context.Context, conn *pgx.Conn, oid uint32) (*Table, error) {
	t, b := &Table{OID: oid, name: make(pgx.Identifier, 2)}, &pgx.Batch{}
	b.Queue(relationSQL, oid).QueryRow(t.readRelation)
	queueWritable(b, oid, Insert, Select)
	b.Queue(columnsSQL, oid).Query(checkColumns)
	b.Queue(keySQL, oid).QueryRow(checkKey)
	return t, conn.SendBatch(ctx, b).Close()
}

const relationSQL = `select n.nspname, c.relname, c.relkind::text, c.relpersistence::text,
	coalesce(pg_relation_filenode(c.oid)::bigint, (select sum(pg_relation_filenode(relid)::bigint)::bigint from pg_partition_tree(c.oid)), 0),
	row_security_active(c.oid) from pg_class c join pg_namespace n on n.oid = c.relnamespace where c.oid = $1`

func (t *Table) readRelation(row pgx.Row) error {
	var kind, persistence string
	switch err := row.Scan(&t.name[0], &t.name[1], &kind, &persistence, &t.File, &t.RowSecurity); {
	case err != nil:
		return err
	case kind != "r" && kind != "p":
		return sdk.Errorf(sdk.KindFatal, "", "it is not a table (pg_class.relkind %q)", kind)
	case persistence == "t":
		return sdk.Errorf(sdk.KindFatal, "", "it is temporary: its rows end with the connection")
	}
	t.sql, t.Partitioned = t.name.Sanitize(), kind == "p"
	return nil
}

// unloggedSQL looks at the table and all its partitions. A foreign one is not in this server's log either.
const unloggedSQL = `select c.oid::regclass::text, c.relkind = 'f' from pg_class c
	where (c.relpersistence <> 'p' or c.relkind = 'f') and c.oid = any(array(select relid::oid from pg_partition_tree($1::oid)) || $1::oid)`

func checkLogged(row pgx.Row) error {
	var name string
	var foreign bool
	switch err := row.Scan(&name, &foreign); {
	case errors.Is(err, pgx.ErrNoRows):
		return nil
	case err != nil:
		return err
	case foreign:
		return sdk.Errorf(sdk.KindFatal, "", "%s is a foreign table: it commits apart from twg's positions, so a crash could lose or repeat its rows. Detach it, and read both through a view with union all", name)
	}
	return sdk.Errorf(sdk.KindFatal, "", "%s is unlogged: a crash of the server empties it, so check that it still has its rows, and run: alter table %[1]s set logged", name)
}

const columnsSQL = `select attname::text, format_type(atttypid, null), attnotnull and not atthasdef and attidentity = '' and attgenerated = ''
	from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped`

// CheckColumns tells a table that has stopped taking any row from one that refuses some.
func (t *Table) CheckColumns(ctx context.Context, conn *pgx.Conn) error {
	rows, _ := conn.Query(ctx, columnsSQL, t.OID)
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

const keySQL = `select exists (select from pg_index i
	join pg_attribute a on a.attrelid = i.indrelid and a.attnum = i.indkey[0]
	where i.indrelid = $1 and i.indnkeyatts = 1 and a.attname = '_twg_record_id'
		and i.indisunique and i.indimmediate and i.indisvalid and i.indpred is null)`

func checkKey(row pgx.Row) error {
	var ok bool
	err := row.Scan(&ok)
	if err == nil && !ok {
		err = sdk.Errorf(sdk.KindFatal, "", "it has no primary key or unique index on _twg_record_id alone that is valid and not deferrable: rows that come again would be there twice")
	}
	return err
}
