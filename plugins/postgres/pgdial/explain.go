package pgdial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// explain says in one line why an attempt to connect failed.
func (d *Dialer) explain(err error) error {
	if inFunction(err) {
		err = fmt.Errorf("a function fails at login; look for a login event trigger in pg_event_trigger, and at the server's log: %w", err)
	} else if refused := d.refusedParameter(err); refused != nil {
		err = refused
	} else if isFull(err) {
		err = fmt.Errorf(`no connection is left, and twg itself may hold them; allow as many as docs/plugins/postgres.md lists under "Connecting": %w`, err)
	} else if oneHost(d.cfg) && errors.Is(err, pgconn.ErrReadOnlyConnection) {
		err = fmt.Errorf("the server takes no writes; name the primary in dsn, or check for an unfinished recovery or default_transaction_read_only: %w", err)
	} else if pgconn.Timeout(err) || errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("nobody answers in time; check the address, firewalls and a pooler's pool_size: %w", err)
	} else if missing := d.dsn.missingPassword(err); missing != "" {
		err = fmt.Errorf("%s: %w", missing, err)
	} else if invalid := d.invalidCertificate(time.Now()); invalid != "" {
		err = fmt.Errorf("%s: %w", invalid, err)
	}
	return fmt.Errorf("connect to %s: %w", d.Target(), oneLine{err})
}

// inFunction reports an error with a call stack, which none about a startup parameter has.
func inFunction(err error) bool {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	return ok && pg.Where != ""
}

// isFull reports that the server, the database or the role is at its limit of connections.
func isFull(err error) bool {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	return ok && pg.Code == "53300"
}

// refusedParameter is the error for a parameter of the DSN that the server or a
// pooler does not know; nil if err is about something else.
func (d *Dialer) refusedParameter(err error) error {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	switch {
	case !ok:
		return nil
	case strings.HasPrefix(pg.Message, "unsupported startup parameter"):
		return unfitf("the connection pooler refuses a parameter (%s); take it out of dsn and use \"alter role ... set\" instead", d.dsn.withoutPassword(pg.Message))
	case pg.Code == "42704" || pg.Code == "42602": // undefined_object, invalid_name
		return unfitf("the server refuses a parameter (%s); correct it in dsn", d.dsn.withoutPassword(pg.Message))
	}
	return nil
}

// withoutPassword withholds a message that names a parameter which follows the
// password: "password=ab&cd=ef" may have been meant as one value.
func (d dsn) withoutPassword(message string) string {
	i := slices.IndexFunc(d.pairs, pair.isPassword)
	if i >= 0 && slices.ContainsFunc(d.pairs[i+1:], func(p pair) bool { return strings.Contains(message, p.key[:min(len(p.key), 32)]) }) {
		return "one that follows the password; if it is part of the password, quote or percent-encode that"
	}
	return message
}

// oneLine joins the lines that the driver writes for each address, with and
// without TLS.
type oneLine struct{ error }

func (e oneLine) Unwrap() error { return e.error }

func (e oneLine) Error() string {
	lines := slices.Compact(strings.Split(e.error.Error(), "\n\t"))
	return strings.Replace(strings.Join(lines, "; "), ":; ", ": ", 1)
}
