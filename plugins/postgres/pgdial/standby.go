package pgdial

import (
	"context"
	"log/slog"

	"github.com/jackc/pgx/v5/pgconn"
)

const standbyWait = "waits for a synchronous standby to confirm it; see pg_stat_replication and synchronous_standby_names"

// failUnconfirmed closes a connection whose wait for a synchronous standby was cancelled. The server
// only warns of that and goes on to report success, although a failover would undo the commit.
// The routine's name, unlike the message, is not translated.
func failUnconfirmed(conn *pgconn.PgConn, n *pgconn.Notice) {
	if n.Routine != "SyncRepWaitForLSN" {
		return
	}
	slog.Warn("a commit's wait for a synchronous standby was cancelled; it does not count as durable, and the connection is given up", "process", conn.PID())
	socketOf(conn).Close() // so that the goodbye cannot block
	conn.Close(context.Background())
}
