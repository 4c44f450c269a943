package rawtable

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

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
