package sink

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

const (
	raiseTimeout = "if locks, triggers or a slow link make that the rule, raise the sink's statement_timeout"
	raiseLocks   = "if rows are spread over many partitions or chunks, raise the server's max_locks_per_transaction, or make those larger"
)

// advise adds what to do where the server's message does not say it.
func advise(err error) error {
	if verdict.Code(err) == insufficientPrivilege && sdk.KindOf(err) != sdk.KindFatal {
		return fmt.Errorf(`%w; grant what docs/plugins/postgres.md lists under "Privileges"`, err)
	}
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok && pg.Code == invalidColumnReference && pg.Detail != "" && sdk.KindOf(err) != sdk.KindFatal {
		return fmt.Errorf("%w: %s", err, pg.Detail) // only that tells of a publication which forbids updates
	}
	if verdict.Code(err) == queryCanceled {
		return fmt.Errorf("%w; %s", err, raiseTimeout)
	}
	if verdict.Code(err) == transactionTimeout {
		return fmt.Errorf("%w; if locks, triggers or a slow link make that the rule, raise transaction_timeout for twg's role", err)
	}
	if lacksLocks(err) {
		return fmt.Errorf("%w; %s", err, raiseLocks)
	}
	if errors.Is(err, net.ErrClosed) {
		return fmt.Errorf("%w; the other side has ended it, or has failed over: see the server's log, idle_session_timeout, and any pooler or firewall", err)
	}
	return err
}

func lacksLocks(err error) bool {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	return ok && strings.Contains(pg.Hint, "max_locks_per_transaction")
}

// whyGivenUp is what the host warns of. It names the limit that a single batch has met, since twg can do no more about that.
func whyGivenUp(err error) string {
	switch reason := verdict.Reason(err); {
	case verdict.Code(err) == queryCanceled:
		return reason + "; " + raiseTimeout
	case lacksLocks(err):
		return reason + "; " + raiseLocks
	default:
		return reason
	}
}
