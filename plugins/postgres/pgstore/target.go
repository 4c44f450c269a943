package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// checkTarget makes sure that the coverage is about this very table. One that
// was emptied, or dropped and made again, does not hold what the coverage
// says: positions would be skipped that are nowhere.
func (st *Store) checkTarget(ctx context.Context, tx pgx.Tx) error {
	var oid uint32
	var file int64
	known := true
	err := tx.QueryRow(ctx, "select table_oid, file from "+st.t.targets+" where target = $1 for update", unprepared, st.target).Scan(&oid, &file)
	switch {
	case err == pgx.ErrNoRows:
		known = false
	case err != nil:
		return err
	case oid == st.table.OID && file == st.table.File:
		return nil
	}
	var holds, empty bool
	err = tx.QueryRow(ctx, "select exists (select from "+st.t.coverage+" c join "+st.t.streams+" s on s.id = c.stream where s.target = $1 and c.lane = 'raw' and c.reason = '' and c.next_position > s.raw_floor), not exists (select from "+st.table.SQL+")", unprepared, st.target).
		Scan(&holds, &empty)
	if err != nil {
		return err
	}
	if empty && file == emptiedOnPurpose {
		if err := st.pruneAll(ctx, tx); err != nil {
			return err
		}
		holds = false
	}
	if gone := empty || known && oid != st.table.OID; gone && holds {
		return st.replaced(empty)
	} else if gone { // a secondary's: the host sees from what is left that it is to be filled again
		err = st.forgetOwn(ctx, tx)
	} else if known {
		err = st.warnOfRewrite(ctx, tx, holds)
	}
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, "insert into "+st.t.targets+" values ($1, $2, $3) on conflict (target) do update set table_oid = excluded.table_oid, file = excluded.file",
		st.target, st.table.OID, st.table.File)
	return err
}
