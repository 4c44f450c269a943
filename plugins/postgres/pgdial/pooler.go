package pgdial

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

var errSharedBackend = unfitf("a connection pooler in transaction or statement mode is in between, and twg needs a session of its own; set pool_mode = session for this database or user (for pgpool, send twg to the primary only), or name the server itself in dsn")

// PID is that of the connection's backend, also behind a pooler.
func PID(conn *pgx.Conn) uint32 { return conn.PgConn().CustomData()[backendKey].(*process).pid }

// ownBackend returns the pid of the connection's backend, after making sure that
// it serves nobody else. A proxy gives itself away by announcing another pid.
func (d *Dialer) ownBackend(ctx context.Context, conn *pgx.Conn) (uint32, error) {
	pid, err := backend(ctx, conn)
	if err != nil || pid == conn.PgConn().PID() || d.sessionPool.Load() {
		return pid, err
	}
	other, err := d.login(ctx)
	if err != nil {
		return 0, fmt.Errorf("open a second connection through the pooler (is its pool_size large enough?): %w", err)
	}
	defer other.Close(ctx)
	if err := keepBackends(ctx, conn, other); err != nil {
		return 0, err
	}
	d.sessionPool.Store(true)
	return pid, nil
}

// keepBackends checks that two connections each stay with one backend. A pool
// that hands out the backend it got back last gives both the same; one that takes
// turns gives a connection another each time.
func keepBackends(ctx context.Context, a, b *pgx.Conn) error {
	pids := map[*pgx.Conn]uint32{}
	for _, conn := range []*pgx.Conn{a, a, b, b, a, b, a, a, b, b} {
		pid, err := backend(ctx, conn)
		if err != nil {
			return err
		}
		before, asked := pids[conn]
		pids[conn] = pid
		if asked && before != pid || pids[a] == pids[b] {
			return errSharedBackend
		}
	}
	return nil
}

// backend prepares no statement: the next one may go to another backend.
func backend(ctx context.Context, conn *pgx.Conn) (pid uint32, err error) {
	if err := conn.QueryRow(ctx, "select pg_backend_pid()", pgx.QueryExecModeExec).Scan(&pid); err != nil {
		return 0, fmt.Errorf("ask the server for its backend: %w", err)
	}
	return pid, nil
}
