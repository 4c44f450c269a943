package pgdial

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// freeSQL counts the connections that server, role and database all still allow.
const freeSQL = `select least(
	current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
		- coalesce(current_setting('reserved_connections', true)::int, 0) - count(datid),
	(select nullif(rolconnlimit, -1) from pg_roles where rolname = session_user) - count(*) filter (where usename = session_user),
	(select nullif(datconnlimit, -1) from pg_database where datname = current_database()) - count(*) filter (where datname = current_database()))
	from pg_stat_activity`

// Extra is Once for a connection that is kept only if leave more are free.
func (d *Dialer) Extra(ctx context.Context, leave int) (*pgx.Conn, error) {
	if d.sessionPool.Load() {
		return nil, errors.New("a pooler does not say how many connections are free")
	}
	conn, err := d.Once(ctx)
	if err != nil {
		return nil, err
	}
	if err := leavesFree(ctx, conn, leave); err != nil {
		Discard(conn)
		return nil, err
	}
	return conn, nil
}

func leavesFree(ctx context.Context, conn *pgx.Conn, leave int) error {
	var free int
	err := conn.QueryRow(ctx, freeSQL, pgx.QueryExecModeExec).Scan(&free)
	if err == nil && free < leave {
		return fmt.Errorf("only %d connections are free", free)
	}
	return err
}
