package sink

import (
	"errors"
	"log/slog"
	"regexp"

	"github.com/jackc/pgx/v5/pgconn"
)

// waiters finds the process that each line of a deadlock's detail is about, whatever the server's language.
var waiters = regexp.MustCompile(`(?m)^\D*(\d+)`)

func (l *lane) logDeadlock(err error) {
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok && !l.w.hasAllOf(pg.Detail) {
		slog.Info("a deadlock with another client or host cost a second or more; the server's log names its statement", "table", l.db.name)
		return
	}
	slog.Info("a deadlock cost a second or more; if partitions share keys, connections = 1 avoids that", "table", l.db.name)
}

// hasAllOf reports that a deadlock was among the session's own connections.
func (w *writer) hasAllOf(detail string) bool {
	for _, match := range waiters.FindAllStringSubmatch(detail, -1) {
		if _, own := w.backends.Load(match[1]); !own {
			return false
		}
	}
	return true
}
