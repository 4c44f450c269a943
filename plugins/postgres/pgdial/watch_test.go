//go:build services

package pgdial

import (
	"context"
	"syscall"
	"testing"
	"time"
)

func TestAFrozenPrimaryIsGivenUp(t *testing.T) {
	t.Parallel()
	a, b := start(t, nil), start(t, nil)
	d := behind(t, a.Addr(), b)
	conn, err := d.Connect(t.Context())
	must(t, err)
	defer Discard(conn)
	must(t, a.ReadOnly(t.Context(), true))
	must(t, syscall.Kill(int(conn.PgConn().PID()), syscall.SIGSTOP))
	defer a.Kill()

	// On another machine the same pid may be in use.
	namesake, err := connect(t, b.DSN(""))
	must(t, err)
	conn.PgConn().CustomData()[backendKey].(*process).pid = namesake.PgConn().PID()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	defer d.Watch(ctx, conn)()
	if _, err := conn.Exec(ctx, "select $1::int", 1); err == nil || ctx.Err() != nil {
		t.Errorf("%v, want the connection closed", err)
	}
}

func TestASlowStatementIsNotGivenUp(t *testing.T) {
	t.Parallel()
	d, err := New(start(t, nil).DSN(""), options)
	must(t, err)
	conn, err := d.Connect(t.Context())
	must(t, err)
	defer Discard(conn)
	defer d.Watch(t.Context(), conn)()
	_, err = conn.Exec(t.Context(), "select pg_sleep($1)", (missedLooks+2)*lookEvery.Seconds())
	must(t, err)
}

func TestARoleNeedNotKnowWhenTheServerStarted(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	admin, err := connect(t, s.DSN(""))
	must(t, err)
	_, err = admin.Exec(t.Context(), "create role plain login; revoke execute on function pg_postmaster_start_time() from public")
	must(t, err)
	conn, err := connect(t, s.DSN("")+"&user=plain")
	must(t, err)
	_, err = obstacle(t.Context(), conn, conn.PgConn().CustomData()[backendKey].(*process))
	must(t, err)
}

func TestAConnectionThatTwgLeavesIdleIsNotGivenUp(t *testing.T) {
	t.Parallel()
	s, impatient := start(t, nil), options
	impatient.StatementTimeout = lookEvery
	d, err := New(s.DSN(""), impatient)
	must(t, err)
	conn, err := d.Connect(t.Context())
	must(t, err)
	defer Discard(conn)
	defer d.Watch(t.Context(), conn)()
	other, err := connect(t, s.DSN(""))
	must(t, err)
	_, err = other.Exec(t.Context(), "select pg_sleep($1)", 4*lookEvery.Seconds())
	must(t, err)
	must(t, conn.Ping(t.Context()))
}
