package sink

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/trouble"
	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

const (
	featureNotSupported    = "0A000"
	insufficientPrivilege  = "42501"
	internalError          = "XX000"
	invalidColumnReference = "42P10"
	outOfMemory            = "53200"
	queryCanceled          = "57014"
	transactionTimeout     = "25P04"
	undefinedTable         = "42P01"
)

// troubles outlive sessions, so that opening a new one does not renew patience.
type troubles struct {
	prepare *trouble.Tracker
	tables  *trouble.Tracker // typed ones
	write   []*writeTrouble  // one for each connection
}

// writeTrouble is what a lane hands down to the next session's.
type writeTrouble struct {
	*trouble.Tracker
	portions portions
}

func newTroubles(set Settings) troubles {
	t := troubles{prepare: trouble.New("prepare", set.RefusalPatience), tables: trouble.New("tables", set.RefusalPatience)}
	for i := range set.mostConnections() {
		t.write = append(t.write, &writeTrouble{trouble.New(fmt.Sprint("write ", i), set.RefusalPatience), portions{timeout: set.StatementTimeout}})
	}
	return t
}

// again is how a transaction that failed is begun anew.
type again struct {
	staged, divided bool
	code, reason    string
}

// judge rolls back and says what is next. An error ends the session.
func (l *lane) judge(ctx context.Context, t *tx, err error) (again, error) {
	stale := errors.Is(err, pgstore.ErrFenced) || errors.Is(err, pgstore.ErrMoved)
	if !stale && endsSession(t, err) {
		return again{}, err
	}
	if rerr := l.rollback(ctx, t); rerr != nil {
		return again{}, errors.Join(err, rerr)
	}
	if verdict.Code(err) == internalError { // as when a column has become jsonb
		if misfit := l.db.table.CheckColumns(ctx, l.db.conn); sdk.KindOf(misfit) == sdk.KindFatal {
			return again{}, misfit
		}
	}
	next := again{code: verdict.Code(err), reason: whyGivenUp(err), divided: divisible(t.jobs, err)}
	switch verdict.Of(err) {
	case verdict.Exists:
		l.staged, next.staged = stageAfter, true
	case verdict.Deadlock, verdict.Data:
		next.staged = true
	case verdict.Later, verdict.Denied:
		if err := l.trouble.Wait(advise(err)); sdk.KindOf(err) == sdk.KindFatal {
			return again{}, err
		}
	}
	return next, nil
}

// endsSession is true if the connection is of no use, or if the table has to be
// examined again. Row-level security that was just enabled refuses COPY as not
// supported. A secondary's table that is gone is made anew and filled again,
// while the gating sink waits for its table to come back.
func endsSession(t *tx, err error) bool {
	v, code := verdict.Of(err), verdict.Code(err)
	return v == verdict.Lost || sdk.KindOf(err) == sdk.KindFatal ||
		v == verdict.Denied && (code == featureNotSupported || code == undefinedTable && t.own())
}

// own: the table gates none of the streams.
func (t *tx) own() bool {
	for st := range t.changes {
		if !st.Own {
			return false
		}
	}
	return true
}

func (l *lane) rollback(ctx context.Context, t *tx) error {
	for _, c := range t.changes {
		l.forget(c.State.Stream) // it is claimed again, and so read again
	}
	_, err := l.db.conn.PgConn().Exec(ctx, "rollback").ReadAll()
	return err
}

// pause doubles with each failure, also from one batch to the next.
func (l *lane) pause(ctx context.Context) {
	if l.failures == 0 {
		return
	}
	select {
	case <-time.After(min(5*time.Millisecond<<min(l.failures-1, 20), l.cfg.set.MaxBackoff)):
	case <-ctx.Done():
	}
}
