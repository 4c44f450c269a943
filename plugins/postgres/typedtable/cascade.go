package typedtable

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
)

// Writing in bulk goes table by table, deletes first, and leaves rows out. A wrong order
// that a constraint refuses is mended row by row. One that sets off a cascade raises no
// error, and may delete rows that an earlier record has moved away.

// cascades says which changes to a table's rows can change other rows.
type cascades struct {
	onDelete bool
	// onUpdate are the columns whose new values a foreign key hands on.
	onUpdate []string
}

// cascadesSQL goes by triggers, which also carry out the actions of foreign keys.
const cascadesSQL = `with acting as (select * from pg_trigger
		where tgrelid = any(array(select relid::oid from pg_partition_tree($1::oid)) || $1::oid)
		and tgfoid not in ('"RI_FKey_noaction_del"'::regproc, '"RI_FKey_restrict_del"'::regproc))
	select exists (select from acting where tgtype & 8 = 8),
		array(select distinct attname::text from acting join pg_constraint k on k.oid = tgconstraint and confrelid = tgrelid
			join pg_attribute on attrelid = tgrelid and attnum = any(confkey) where confupdtype in ('c', 'n', 'd'))`

func (r *relation) readCascades(ctx context.Context, conn *pgx.Conn) error {
	return conn.QueryRow(ctx, cascadesSQL, r.oid).Scan(&r.cascades.onDelete, &r.cascades.onUpdate)
}

// mayCascade reports that the rows must be written in the order of their records.
func (k *work) mayCascade() bool {
	return slices.ContainsFunc(k.targets, func(t *target) bool {
		return t.upsert && (t.updatesCascade() || t.rel.cascades.onDelete && k.deletesFrom(t))
	})
}

// updatesCascade passes over the key, which an upsert never changes.
func (t *target) updatesCascade() bool {
	return slices.ContainsFunc(t.rel.cascades.onUpdate, func(name string) bool { return !slices.Contains(namesOf(t.keys), name) })
}

func (k *work) deletesFrom(t *target) bool {
	return slices.ContainsFunc(k.rows, func(r row) bool { return r.target == t && r.deletes() })
}
