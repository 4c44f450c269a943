package pgdial

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/sdk"
)

const (
	// minVersion is PostgreSQL 13.
	minVersion = 130000
	// setUpWithin bounds the few round trips that follow a login.
	setUpWithin = 30 * time.Second
	// backendKey is where a connection's custom data has its process.
	backendKey = "backend"
)

// unfitf says that the server cannot be written to durably, and that another
// attempt would find the same.
func unfitf(format string, args ...any) error {
	return sdk.Errorf(sdk.KindFatal, "", format, args...)
}

// setUp makes a session of a new connection. It looks for a pooler first, so as
// to leave no settings in a backend that other clients share.
func (d *Dialer) setUp(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, setUpWithin+d.opt.ConnectTimeout)
	defer cancel()
	pid, err := d.ownBackend(ctx, conn)
	if err != nil {
		return err
	}
	p := &process{pid: pid}
	conn.PgConn().CustomData()[backendKey] = p
	if _, err := conn.Exec(ctx, d.settings()); err != nil {
		return fmt.Errorf("set up the session: %w", err)
	}
	if err := preferLZ4(ctx, conn); err != nil {
		return fmt.Errorf("set up the session: %w", err)
	}
	return d.check(ctx, conn, p)
}

// settings are what the session's guarantee rests on, whatever role, database
// or a login trigger have set. The idle timeout is for
// backends whose client has vanished without a word. Types are compared by their unquoted names.
// Only a warning tells that a standby has not confirmed a commit. With a stricter isolation,
// a table looks empty to a query that has waited for its rewrite.
func (d *Dialer) settings() string {
	commit := "on"
	if d.cfg.RuntimeParams["synchronous_commit"] == "remote_apply" { // that is on, and more
		commit = "remote_apply"
	}
	return fmt.Sprintf(`set synchronous_commit = %s; set statement_timeout = %d; set idle_in_transaction_session_timeout = 60000;
		set client_encoding = 'UTF8'; set client_min_messages = warning; set quote_all_identifiers = off;
		set default_transaction_isolation = 'read committed'; %s`, commit, d.opt.StatementTimeout.Milliseconds(), endIfVanished)
}

// check also completes p, to save a round trip.
func (d *Dialer) check(ctx context.Context, conn *pgx.Conn, p *process) error {
	var commit, fsync string
	ask := func(serverStart string) error {
		return conn.QueryRow(ctx, "select current_setting('synchronous_commit'), current_setting('fsync'), current_setting('server_version_num')::int, "+serverStart, pgx.QueryExecModeExec).
			Scan(&commit, &fsync, &p.version, &p.serverStart)
	}
	err := ask(serverStartSQL)
	if _, refused := errors.AsType[*pgconn.PgError](err); refused {
		err = ask("0")
	}
	switch {
	case err != nil:
		return fmt.Errorf("ask the server for its settings: %w", err)
	case p.version < minVersion:
		return unfitf("the server is PostgreSQL %d; at least 13 is needed", p.version/10000)
	case fsync != "on" && !d.opt.DurableWithoutFsync:
		return unfitf("the server runs with fsync = %s, so a power cut may lose what it has confirmed; turn it on, or set durable_without_fsync = true if the service makes commits durable in another way, as Neon does", fsync)
	case commit != "on" && commit != "remote_apply":
		return errSharedBackend
	}
	return nil
}
