package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
)

// A position need not have a row, so a replay cannot see that a partition is away.
// Each one is therefore noted in targets before it gets rows. The key has the oid
// of the raw table, so that a note from a dump does not count.
const (
	unnotedSQL = `select note, relid, 0 from pg_partition_tree($1::oid), format('partition %s of %s', relid::oid, $1::oid) note
		where isleaf and not exists (select from {targets} where target = note) order by 1`
	detachedSQL = `select target, c.oid::regclass::text, relfilenode,
			has_table_privilege(c.oid, 'select') and has_schema_privilege(relnamespace, 'usage') and not row_security_active(c.oid)
		from {targets} join pg_class c on c.oid = table_oid join pg_attribute on attrelid = c.oid and attname = '_twg_record_id' and atttypid = 'uuid'::regtype
		where target = format('partition %s of %s', table_oid, $1::oid) and c.oid not in (select relid from pg_partition_tree($1::oid)) order by 2`
)

// notePartitions looks first, so that a role which only reads needs no right to insert.
func (st *Store) notePartitions(ctx context.Context, q querier) error {
	if !st.table.Partitioned {
		return nil
	}
	unnoted, err := q.Exec(ctx, st.t.expand(unnotedSQL), st.table.OID)
	if err == nil && unnoted.RowsAffected() > 0 {
		_, err = q.Exec(ctx, st.t.expand("insert into {targets} "+unnotedSQL+" on conflict do nothing"), st.table.OID)
	}
	return err
}

// detached is a table that was a partition of raw.
type detached struct {
	Note, Name string
	File       uint32 // in the snapshot
	Readable   bool
}

// CheckAttached fails if rows of the spans may lie in a partition that was detached.
func (st *Store) CheckAttached(ctx context.Context, conn *pgx.Conn, spans []sdk.Span) error {
	if !st.table.Partitioned {
		return nil
	}
	rows, _ := conn.Query(ctx, st.t.expand(detachedSQL), st.table.OID)
	away, err := pgx.CollectRows(rows, pgx.RowToStructByPos[detached])
	if err != nil || len(away) == 0 {
		return err
	}
	dense, err := rawread.Dense(ctx, conn, st.table.SQL, spans)
	for i := 0; err == nil && !dense && i < len(away); i++ {
		err = st.checkDetached(ctx, conn, away[i], spans)
	}
	return err
}

func (st *Store) checkDetached(ctx context.Context, conn *pgx.Conn, d detached, spans []sdk.Span) error {
	problem := "may have some of these rows. Grant select on it, or attach it again"
	if d.Readable {
		if has, err := rawread.Elsewhere(ctx, conn, st.table.SQL, d.Name, spans); err != nil {
			return err
		} else if !has {
			return d.checkUnchanged(ctx, conn)
		}
		problem = "has some of these rows. Attach it again, or copy them back"
	}
	return sdk.Errorf(sdk.KindRetryable, "", "%s was detached from %s and %s. To go on without them, run: delete from %s where target = %s;",
		d.Name, st.target, problem, st.t.targets, Literal(d.Note))
}

// checkUnchanged fails if d was rewritten, truncated or swapped since the snapshot, which was taken
// before d was locked. It then looks empty, whatever it had.
func (d detached) checkUnchanged(ctx context.Context, conn *pgx.Conn) error {
	var same bool
	err := conn.QueryRow(ctx, "select coalesce(pg_relation_filenode(to_regclass($1)), 0) = $2", d.Name, d.File).Scan(&same)
	if err == nil && !same {
		return ErrReplaced
	}
	return err
}
