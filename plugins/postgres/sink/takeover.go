package sink

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
)

const (
	takeoverTimeout = 3 * time.Second
	// takeoverLooks allows for a new owner that has ended the backend and has not
	// committed its epoch yet.
	takeoverLooks = 5
	takeoverPause = 50 * time.Millisecond
)

// whyEnded explains the error that ends the session. A stream's new owner ends the
// backends of the old one, which is routine although the server calls it FATAL.
func (l *lane) whyEnded(ctx context.Context, err error) error {
	claims := slices.DeleteFunc(slices.Collect(maps.Keys(l.states)), func(c pgstore.Claim) bool { return c.Epoch.IsZero() })
	if len(claims) > 0 && l.db.conn.IsClosed() && sdk.KindOf(err) == sdk.KindRetryable {
		if taken := l.takenOver(ctx, claims); sdk.KindOf(taken) == sdk.KindFenced {
			return taken
		}
	}
	return l.about(l.trouble.Note(err))
}

func (l *lane) takenOver(ctx context.Context, claims []pgstore.Claim) error {
	ctx, cancel := context.WithTimeout(ctx, takeoverTimeout)
	defer cancel()
	conn, err := l.cfg.dial.Once(ctx)
	if err != nil {
		return err
	}
	defer pgdial.Discard(conn)
	for range takeoverLooks {
		if err := l.db.store.TakenOver(ctx, conn, l.w.Session().Owner, claims); err != nil {
			return err
		}
		time.Sleep(takeoverPause)
	}
	return nil
}
