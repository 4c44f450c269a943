package typedtable

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
)

// relation is a table as the catalog describes it.
type relation struct {
	oid         uint32
	isTable     bool
	partitioned bool
	inherited   bool
	rowSecurity bool
	// triggered says that a trigger may fill in columns before a row is inserted.
	triggered bool
	// mayDrop says that a trigger may skip a row.
	mayDrop bool
	// reacts says that the table or a partition may have rules or triggers, those of foreign keys included.
	reacts bool
	// encoding is the database's.
	encoding  string
	signature string
	columns   []column
}

type column struct {
	name, declared                 string
	typ                            copyvalue.Type
	notNull, hasDefault, generated bool
	alwaysIdentity                 bool // it can be inserted, but not updated
	// asStored defines a stored column with the values of this one, if this one is virtual.
	asStored string
	// folded says that its collation or operator can take different texts for equal.
	folded bool
	// collate is the clause of a key whose index has another collation.
	collate string
	// equals is the operator of a key's index, if the role may name it.
	equals string
}

func (r *relation) column(name string) *column {
	if i := slices.IndexFunc(r.columns, func(c column) bool { return c.name == name }); i >= 0 {
		return &r.columns[i]
	}
	return nil
}

// mayDropSQL looks for a trigger that runs before each row. Partitions may have their own.
const mayDropSQL = `(c.relkind = 'p' or exists (select from pg_trigger where tgrelid = c.oid and tgtype & 3 = 3))`

// signatureSQL changes with everything that the way of writing table c depends on. Before
// PostgreSQL 15, a foreign key to a partitioned table shows only among its dependents.
const signatureSQL = `encode(sha256(textsend(concat_ws(' ', c.oid, c.relpersistence, c.relhasrules, row_security_active(c.oid), ` + mayDropSQL + `,
	(select array_agg((tgfoid, tgtype, tgconstraint) order by oid) from pg_trigger where tgrelid = c.oid),
	(select array_agg(objid order by objid) from pg_depend
		where refclassid = 'pg_class'::regclass and refobjid = c.oid and refobjsubid > 0 and classid = 'pg_constraint'::regclass),
	(select array_agg((attname, atttypid, atttypmod, attcollation, attnotnull, atthasdef, attgenerated, attidentity) order by attnum)
		from pg_attribute where attrelid = c.oid and attnum > 0)))), 'hex')`

// wordAltered is in the error of pinSQL, whatever the server's language.
const wordAltered = "twg: table altered"

// pinSQL keeps a table as it is until the transaction ends, and fails unless that
// is how it was described.
func (r *relation) pinSQL(name string, withPartitions bool) string {
	same := fmt.Sprintf("%s = '%s'", signatureSQL, r.signature)
	if withPartitions {
		same += " and not " + unsafePartitionSQL
	}
	return fmt.Sprintf("lock table only %s in row exclusive mode; select (case when %s then '1' else '%s' end)::integer from pg_class c where c.oid = %s::regclass; ",
		name, same, wordAltered, pgstore.Literal(name))
}

const relationSQL = `select c.oid, c.relkind in ('r', 'p'), c.relkind = 'p', exists (select from pg_inherits where inhparent = c.oid),
	row_security_active(c.oid), c.relhasrules or c.relhastriggers or c.relkind = 'p',
	exists (select from pg_trigger where tgrelid = c.oid and tgtype & 7 = 7), ` + mayDropSQL + `, ` + signatureSQL + ` from pg_class c where c.oid = to_regclass($1)`

// describe returns nil if there is no such table. The signature is read first, so a
// change that comes in between makes it stale.
func describe(ctx context.Context, conn *pgx.Conn, name string) (*relation, error) {
	r, b := &relation{encoding: conn.PgConn().ParameterStatus("server_encoding")}, &pgx.Batch{}
	b.Queue(relationSQL, name).Query(r.read)
	b.Queue(columnsSQL, name).Query(r.readColumns)
	if err := conn.SendBatch(ctx, b).Close(); err != nil || r.oid == 0 {
		return nil, err
	}
	return r, nil
}

func (r *relation) read(rows pgx.Rows) error {
	if !rows.Next() {
		return rows.Err()
	}
	return rows.Scan(&r.oid, &r.isTable, &r.partitioned, &r.inherited, &r.rowSecurity, &r.reacts, &r.triggered, &r.mayDrop, &r.signature)
}

// asStoredSQL is column.asStored for a row of pg_attribute and its type t.
const asStoredSQL = `case attgenerated when 'v' then concat(format_type(atttypid, atttypmod), ' collate ' || nullif(attcollation, t.typcollation)::regcollation::text,
	' generated always as (', (select pg_get_expr(adbin, adrelid) from pg_attrdef where (adrelid, adnum) = (attrelid, attnum)), ') stored',
	case when attnotnull then ' not null' end) else '' end`

// columnsSQL follows domains to their base types and arrays to their elements. It
// has a row for each column, followed by one for its elements.
const columnsSQL = `with recursive walk (attnum, depth, type, modifier) as (
		select attnum, 0, atttypid, atttypmod from pg_attribute where attrelid = to_regclass($1) and attnum > 0 and not attisdropped
		union all
		select attnum, depth + (typtype <> 'd')::integer, case typtype when 'd' then typbasetype else typelem end, greatest(modifier, typtypmod)
		from walk join pg_type t on t.oid = type where typtype = 'd' or typcategory = 'A' and depth = 0)
	select depth > 0, attname::text, format_type(atttypid, atttypmod), attnotnull,
		` + rawtable.HasDefaultSQL + `, attgenerated <> '', ` + asStoredSQL + `, attidentity = 'a',
		coalesce((select not collisdeterministic from pg_collation where oid = attcollation), false),
		type, format_type(type, -1), modifier, typcategory::text, typelem
	from walk join pg_type t on t.oid = type join pg_attribute using (attnum)
	where attrelid = to_regclass($1) and typtype <> 'd' order by attnum, depth`

func (r *relation) readColumns(rows pgx.Rows) error {
	var c column
	var isElem bool
	_, err := pgx.ForEachRow(rows, []any{&isElem, &c.name, &c.declared, &c.notNull, &c.hasDefault, &c.generated, &c.asStored, &c.alwaysIdentity, &c.folded,
		&c.typ.OID, &c.typ.Name, &c.typ.Modifier, &c.typ.Category, &c.typ.ElemOID}, func() error {
		if isElem {
			r.columns[len(r.columns)-1].typ.Elem = new(c.typ)
		} else {
			r.columns = append(r.columns, c)
		}
		return nil
	})
	return err
}
