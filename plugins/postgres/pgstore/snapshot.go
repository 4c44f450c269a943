package pgstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// ErrReplaced asks for a new connection, which checks the table against the coverage.
var ErrReplaced = errors.New("the table was truncated, rewritten or replaced since the session began; it has to be checked again")

// replacedSQL is true if the table has other files than when it was opened, or its name
// leads to another. It takes Target's OID, File and SQL, from the given parameter on.
func replacedSQL(first int) string {
	return fmt.Sprintf(`(coalesce(pg_relation_filenode($%[1]d::oid::regclass)::bigint,
			(select sum(pg_relation_filenode(relid)::bigint)::bigint from pg_partition_tree($%[1]d::oid::regclass))) is distinct from nullif($%[2]d::bigint, 0)
		or to_regclass(nullif($%[3]d::text, ''))::oid <> $%[1]d::oid) is true`, first, first+1, first+2)
}

// LockSQL must come before the first query of a snapshot that reads raw. To an older
// snapshot, a table that ALTER TABLE has rewritten looks empty. It also does what rawread.QueueLock does.
func (st *Store) LockSQL() string {
	return fmt.Sprintf("lock table %s, %s, %s, %s in access share mode", st.table.SQL, st.t.streams, st.t.coverage, st.t.targets)
}

// QueueUnchanged fails b with ErrReplaced unless the table is the one that Open has checked.
func (st *Store) QueueUnchanged(b *pgx.Batch) {
	b.Queue("select where "+replacedSQL(1), st.table.OID, st.table.File, st.table.SQL).Query(func(rows pgx.Rows) error {
		if rows.Next() {
			return ErrReplaced
		}
		return rows.Err()
	})
}

// GoneError refuses a gating table that has left its name.
type GoneError struct{ error }

func (e GoneError) Unwrap() error { return e.error }

const goneSQL = `select to_regclass($4) is null from {targets}
	where target = $1 and table_oid = $2 and file <> $3 and to_regclass($4)::oid is distinct from table_oid`

// CheckGate is CheckUnchanged for a gating table that holds rows. It does not leave one that is gone
// to a new connection, which may lack the privileges to tell, or put an empty table in the way of a restore.
func (st *Store) CheckGate(ctx context.Context, conn *pgx.Conn) error {
	if err := st.CheckUnchanged(ctx, conn); !errors.Is(err, ErrReplaced) {
		return err
	}
	var missing bool
	switch err := conn.QueryRow(ctx, st.t.expand(goneSQL), st.target, st.table.OID, emptiedOnPurpose, st.table.SQL).Scan(&missing); {
	case errors.Is(err, pgx.ErrNoRows):
		return ErrReplaced
	case err != nil:
		return err
	case missing:
		return GoneError{st.errWithoutRows("is gone")}
	}
	return GoneError{st.errAnother()}
}

// CheckUnchanged is QueueUnchanged by itself.
func (st *Store) CheckUnchanged(ctx context.Context, conn *pgx.Conn) error {
	b := &pgx.Batch{}
	st.QueueUnchanged(b)
	return conn.SendBatch(ctx, b).Close()
}
