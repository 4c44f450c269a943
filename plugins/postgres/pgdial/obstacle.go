package pgdial

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// process names a backend. Its pid alone may also be in use on the server that takes over.
type process struct {
	pid         uint32
	version     int
	serverStart int64 // zero if the role may not ask
}

var (
	errGone         = errors.New("the server that takes writes does not have that process")
	errAwaitsClient = errors.New("that process waits for twg; look at the network and any proxy in between")
)

const serverStartSQL = "(extract(epoch from pg_postmaster_start_time()) * 1e6)::bigint"

const activitySQL = `select coalesce(wait_event_type, ''), coalesce(wait_event, ''), coalesce(state = 'active' and query_start < now() - interval '10s', false)
	from pg_stat_activity where pid = $1`

func (p *process) activity(ctx context.Context, conn *pgx.Conn) pgx.Row {
	if p.serverStart == 0 {
		return conn.QueryRow(ctx, activitySQL, p.pid)
	}
	return conn.QueryRow(ctx, activitySQL+" and $2 = "+serverStartSQL, p.pid, p.serverStart)
}

// obstacle says what keeps a backend from answering; empty if nothing does.
func obstacle(ctx context.Context, conn *pgx.Conn, p *process) (string, error) {
	var kind, event string
	var slow bool
	switch err := p.activity(ctx, conn).Scan(&kind, &event, &slow); {
	case errors.Is(err, pgx.ErrNoRows):
		return "", errGone
	case err != nil:
		return "", err
	case kind == "Lock":
		return lockHolder(ctx, conn, p.pid)
	case event == "SyncRep":
		return "a commit " + standbyWait, nil
	case kind == "Client":
		return "", errAwaitsClient
	case slow:
		return fmt.Sprintf("PostgreSQL process %d has been working on one statement for more than 10s; look at the table's triggers and the server's load", p.pid), nil
	}
	return "", nil
}

// holderSQL follows the queue to whoever waits for nobody: an "alter table" that
// is in our way may itself wait for a forgotten transaction. It leaves out the
// holder's statement, which may contain anything.
const holderSQL = `with recursive ahead (pid) as (select unnest(pg_blocking_pids($1)) union select unnest(pg_blocking_pids(pid)) from ahead)
	select case l.locktype when 'relation' then 'table ' || l.relation::regclass when 'advisory' then 'an advisory lock'
			when 'tuple' then 'a row' when 'transactionid' then 'a row' else 'a database object' end,
		h.pid, concat_ws(', ', 'user ' || a.usename, 'application ' || nullif(a.application_name, ''), 'from ' || host(a.client_addr), a.state), a.xact_start,
		a.wait_event is not distinct from 'SyncRep'
	from pg_locks l, ahead h left join pg_stat_activity a using (pid)
	where l.pid = $1 and not l.granted
	order by cardinality(pg_blocking_pids(h.pid)), a.xact_start, h.pid limit 1`

func lockHolder(ctx context.Context, conn *pgx.Conn, pid uint32) (string, error) {
	var what, who string
	var holder int32
	var since *time.Time
	var unconfirmed bool
	switch err := conn.QueryRow(ctx, holderSQL, pid).Scan(&what, &holder, &who, &since, &unconfirmed); {
	case errors.Is(err, pgx.ErrNoRows): // it was granted meanwhile
		return "", nil
	case err != nil:
		return "", err
	case holder == 0:
		return what + " is locked by a prepared transaction; see pg_prepared_xacts", nil
	case unconfirmed:
		return fmt.Sprintf("%s is locked by PostgreSQL process %d, whose commit %s", what, holder, standbyWait), nil
	case since != nil:
		who += ", transaction open since " + since.UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf("%s is locked by PostgreSQL process %d (%s)", what, holder, who), nil
}
