package sink

import (
	"context"
	"errors"
	"sync"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/trouble"
	"github.com/twg-io/twg/sdk"
)

// line is a connection for calls of the store, one at a time. It is opened when
// it is needed. One that failed is not used again; whoever called tries again.
type line struct {
	mu      sync.Mutex
	conn    *opened
	loan    *loan // set instead of conn if the server had none left
	trouble *trouble.Tracker
}

// with calls f with the connection for what the gating path waits for.
func (s *Sink) with(ctx context.Context, f func(*opened) error) error { return s.call(ctx, &s.raw, f) }

// call calls f with the line's connection.
func (s *Sink) call(ctx context.Context, l *line, f func(*opened) error) error {
	cfg, err := s.config()
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.trouble == nil {
		l.trouble = trouble.New("store", cfg.set.RefusalPatience)
	}
	for err = errNotLent; errors.Is(err, errNotLent); {
		if err = s.connect(ctx, cfg, l); err == nil {
			err = l.use(ctx, func(o *opened) error {
				defer cfg.dial.Watch(ctx, o.conn)()
				return l.trouble.Note(advise(o.onPrimary(ctx, f)))
			})
		}
	}
	return err
}

// onPrimary calls f, and fails if what that has read may be out of date.
func (o *opened) onPrimary(ctx context.Context, f func(*opened) error) error {
	if err := f(o); err != nil {
		return err
	}
	return pgdial.StillWritable(ctx, o.conn)
}

// connect gives l a connection or a loan, unless it has one. Only raw's line makes
// room and borrows: the gating path must not wait for what the other lanes do.
func (s *Sink) connect(ctx context.Context, cfg *config, l *line) (err error) {
	s.giveWay(ctx, l)
	if l.conn != nil || l.loan != nil {
		return nil
	}
	if l == &s.raw {
		cfg = cfg.whenFull(func() bool {
			if l.loan = s.liveLoan(); l.loan == nil {
				s.hangUpIdle()
			}
			return l.loan != nil
		})
	}
	if l.conn, err = cfg.open(ctx); errors.Is(err, pgdial.ErrGivenUp) {
		return nil
	}
	return err
}

// giveWay lets a session that the server has refused connect first. Otherwise frequent
// calls would take each connection that becomes free, while the session pauses.
func (s *Sink) giveWay(ctx context.Context, l *line) {
	if opening := s.refused.Load(); opening != nil && (*opening).Err() == nil {
		l.hangUp()
		select {
		case <-(*opening).Done():
		case <-ctx.Done():
		}
	}
}

func (l *line) use(ctx context.Context, f func(*opened) error) (err error) {
	if l.loan != nil {
		err = l.loan.borrow(ctx, f)
	} else {
		err = f(l.conn)
	}
	if spoils(err) {
		l.hangUp()
	}
	return err
}

// spoils reports whether a connection may be in any state after err.
func spoils(err error) bool {
	_, gone := errors.AsType[pgstore.GoneError](err)
	return err != nil && !gone && sdk.KindOf(err) != sdk.KindFenced && sdk.KindOf(err) != sdk.KindRejected
}

func (l *line) hangUp() {
	if l.conn != nil {
		pgdial.Discard(l.conn.conn)
	}
	l.conn, l.loan = nil, nil
}

// hangUpIdle makes room at a server that is full.
func (s *Sink) hangUpIdle() {
	for _, l := range []*line{&s.raw, &s.lanes} {
		if l.mu.TryLock() {
			l.hangUp()
			l.mu.Unlock()
		}
	}
	if o := s.spare.take(); o != nil {
		pgdial.Discard(o.conn)
	}
}
