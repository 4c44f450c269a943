package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

const advanceSQL = `select setval(s, greatest((select max(id) from %s), nextval(s))) from pg_get_serial_sequence(%s, 'id') s;`

// addingWindows runs f in a transaction, and once more if a new window's id was taken:
// logical replication copies the windows, but not their sequence.
func (st *Store) addingWindows(ctx context.Context, conn *pgx.Conn, f func(pgx.Tx) error) error {
	taken := inTx(ctx, conn, f)
	if verdict.Of(taken) != verdict.Exists {
		return taken
	}
	advance := fmt.Sprintf(advanceSQL, st.t.windows, Literal(st.t.windows))
	if _, err := conn.Exec(ctx, advance); verdict.Of(err) == verdict.Denied {
		return fmt.Errorf("%w: the sequence of %s is behind its rows. Have its owner run: %s", taken, st.t.windows, advance)
	} else if err != nil {
		return err
	}
	return inTx(ctx, conn, f)
}
