package pgstore

import "context"

// Namesake returns a target that differs from ours only in its schema, if ours has no
// streams yet and that one has. table is the name without a schema.
func (st *Store) Namesake(ctx context.Context, q querier, table string) (other string, err error) {
	err = q.QueryRow(ctx, st.t.expand(`select coalesce(min(target), '') from {streams}
		where right(target, length($2::text)) = $2 and not exists (select from {streams} where target = $1)`),
		unprepared, st.target, "."+table).Scan(&other)
	return other, err
}
