package typedtable

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// keyIndexesSQL finds the unique indexes of table $1 that "on conflict" takes for the columns $2.
const keyIndexesSQL = `from pg_index
	where indrelid = $1 and indisunique and not indisexclusion and indisvalid and indpred is null and indnkeyatts = cardinality($2::text[])
	and $2 <@ array(select attname::text from pg_attribute where attrelid = $1 and attnum = any(indkey[0:indnkeyatts - 1]))`

// checkKeyColumns does not let twg add one: no index has it, and stored rows would lack their key.
func (t *target) checkKeyColumns(rel *relation) error {
	for _, col := range t.contract.Columns {
		if t.isKey(col) && rel.column(col.Name) == nil {
			return sdk.Errorf(sdk.KindFatal, "", "it lacks the key column %s. If that was renamed, rename it in the table too. Otherwise fill it in the stored rows, after you run: %s",
				quote(col.Name), t.extendSQL(rel))
		}
	}
	return nil
}

func (w *Writer) checkKey(ctx context.Context, t *target) error {
	if !t.upsert {
		return nil
	}
	names := namesOf(t.keys)
	if ok, err := t.rel.hasKey(ctx, w.conn, names); err != nil {
		return err
	} else if ok {
		return t.rel.followIndex(ctx, w.conn, names)
	}
	sql, err := w.keySQL(ctx, t, list(names, quote))
	if err != nil {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "upsert needs a unique index on exactly the contract's primary key, and none that is deferrable. Change the contract, or run: %s", sql)
}

// hasKey reports whether "on conflict" can name these columns.
func (r *relation) hasKey(ctx context.Context, conn *pgx.Conn, names []string) (ok bool, err error) {
	err = conn.QueryRow(ctx, "select coalesce(bool_and(indimmediate), false) "+keyIndexesSQL, r.oid, names).Scan(&ok)
	return ok, err
}

// keyCollationsSQL lists where the key's index departs from its columns. Of several
// indexes, the one that takes most for equal decides. A collation that the role may not name
// is left out if that only costs time.
const keyCollationsSQL = `with key as (select indkey::int2[], indcollation::oid[] ` + keyIndexesSQL + `
		order by (select count(*) from pg_collation where oid = any(indcollation) and not collisdeterministic) desc, indexrelid limit 1)
	select attname::text, format(' collate %s.%I', collnamespace::regnamespace, collname), not collisdeterministic
	from key, unnest(indkey, indcollation) k (attnum, id) join pg_attribute using (attnum) join pg_collation c on c.oid = id
	where attrelid = $1 and attcollation <> id and (has_schema_privilege(collnamespace, 'usage')
		or exists (select from pg_collation where oid in (id, attcollation) and not collisdeterministic))`

// keyOperatorsSQL lists the equality operators of the key's indexes. Those of extensions come last, since
// they may take more for equal. A bare = depends on the search path, and can be another type's.
const keyOperatorsSQL = `with key as (select indkey::int2[], indclass::oid[] ` + keyIndexesSQL + `)
	select attname::text, format('operator(%s.%s)', oprnamespace::regnamespace, oprname), oprnamespace <> 'pg_catalog'::regnamespace
	from key, unnest(indkey, indclass) k (attnum, id) join pg_attribute using (attnum) join pg_opclass c on c.oid = id
		join pg_amop on (amopfamily, amoplefttype, amoprighttype, amopstrategy) = (opcfamily, opcintype, opcintype, 3)
		join pg_operator o on o.oid = amopopr
	where attrelid = $1 and has_schema_privilege(oprnamespace, 'usage') order by 3`

// followIndex has keys compared as their index does. Otherwise a delete could not use
// it, and might find other rows than an upsert.
func (r *relation) followIndex(ctx context.Context, conn *pgx.Conn, names []string) error {
	b := &pgx.Batch{}
	b.Queue(keyCollationsSQL, r.oid, names).Query(r.readCollations)
	b.Queue(keyOperatorsSQL, r.oid, names).Query(r.readOperators)
	return conn.SendBatch(ctx, b).Close()
}

func (r *relation) readCollations(rows pgx.Rows) error {
	var is column
	_, err := pgx.ForEachRow(rows, []any{&is.name, &is.collate, &is.folded}, func() error {
		if c := r.column(is.name); c != nil { // else the table was altered, which its signature shows
			c.collate, c.folded = is.collate, is.folded
		}
		return nil
	})
	return err
}

func (r *relation) readOperators(rows pgx.Rows) error {
	var is column
	_, err := pgx.ForEachRow(rows, []any{&is.name, &is.equals, &is.folded}, func() error {
		if c := r.column(is.name); c != nil {
			c.equals, c.folded = is.equals, c.folded || is.folded
		}
		return nil
	})
	return err
}

// keySQL replaces a primary key of the contract's columns, which would go on refusing
// rows that differ only in the new key. A key that the table fills itself stays, as does a temporal one.
func (w *Writer) keySQL(ctx context.Context, t *target, columns string) (string, error) {
	if deferrable, err := t.rel.deferrableUnique(ctx, w.conn, namesOf(t.keys)); err != nil || deferrable != "" {
		return fmt.Sprintf("alter table %s drop constraint %s, add unique (%s);", t.name, quote(deferrable), columns), err
	}
	old, err := t.rel.primaryKeyWithin(ctx, w.conn, namesOf(t.fields))
	if old == "" {
		return fmt.Sprintf("create unique index on %s (%s);", t.name, columns), err
	}
	return fmt.Sprintf("alter table %s drop constraint %s, add primary key (%s);", t.name, quote(old), columns), err
}

// deferrableUnique names such a constraint on these columns, if there is one.
func (r *relation) deferrableUnique(ctx context.Context, conn *pgx.Conn, names []string) (name string, err error) {
	err = conn.QueryRow(ctx, `select coalesce(min(conname::text), '') from pg_constraint where conrelid = $1 and contype = 'u' and condeferrable
		and conindid in (select indexrelid `+keyIndexesSQL+`)`, r.oid, names).Scan(&name)
	return name, err
}

// primaryKeyWithin names the primary key if it has no columns but these.
func (r *relation) primaryKeyWithin(ctx context.Context, conn *pgx.Conn, names []string) (name string, err error) {
	err = conn.QueryRow(ctx, `select coalesce(min(conname::text), '') from pg_constraint where conrelid = $1 and contype = 'p' and conexclop is null
		and $2::text[] @> array(select attname::text from pg_attribute where attrelid = $1 and attnum = any(conkey))`, r.oid, names).Scan(&name)
	return name, err
}
