package typedtable

import (
	"context"
	"slices"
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
	select exists (select from acting where tgtype & 8 = 8) or (select relhasrules from pg_class where oid = $1::oid),
		array(select distinct attname::text from acting join pg_constraint k on k.oid = tgconstraint and confrelid = tgrelid
			join pg_attribute on attrelid = tgrelid and attnum = any(confkey) where confupdtype in ('c', 'n', 'd'))`

func (w *Writer) readCascades(ctx context.Context, t *target) error {
	if !t.upsert {
		return nil
	}
	return w.conn.QueryRow(ctx, cascadesSQL, t.rel.oid).Scan(&t.cascades.onDelete, &t.cascades.onUpdate)
}

// updatesCascade passes over the key, which an upsert never changes.
func (t *target) updatesCascade() bool {
	return slices.ContainsFunc(t.cascades.onUpdate, func(name string) bool {
		return !slices.ContainsFunc(t.keys, func(k field) bool { return k.name == name })
	})
}

func (r row) mayCascade() bool {
	if r.deletes() {
		return r.target.cascades.onDelete
	}
	return r.target.updatesCascade()
}

// sendInOrder lets no row pass one that may cascade. Those between are still folded:
// the server takes ever longer over each further version of a row in one transaction.
func (w *Writer) sendInOrder(ctx context.Context, k *work) (err error) {
	var out []row
	from := 0
	for i, r := range k.rows {
		if r.mayCascade() {
			if out, err = k.appendFolded(out, k.rows[from:i]); err != nil {
				return err
			}
			out, from = append(out, r), i+1
		}
	}
	if out, err = k.appendFolded(out, k.rows[from:]); err != nil {
		return err
	}
	return w.sendAll(ctx, out)
}

func (k *work) appendFolded(out, rows []row) ([]row, error) {
	for _, t := range k.targets {
		first, rest, err := t.fold(filter(rows, func(r row) bool { return r.target == t }))
		if err != nil {
			return nil, err
		}
		out = append(append(out, first...), rest...)
	}
	return out, nil
}
