package sink

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

// spare keeps one connection for the next replay.
type spare struct {
	mu   sync.Mutex
	conn *opened
}

func (s *spare) take() *opened {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.conn
	s.conn = nil
	return o
}

func (s *spare) give(o *opened) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn == nil {
		s.conn = o
		return
	}
	pgdial.Discard(o.conn)
}

// Replay implements sdk.Replayer.
func (s *Sink) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return s.ReplayWindows(ctx, []sdk.Window{w}, f)
}

// ReplayWindows implements sdk.BulkStore. Each call has a connection of its own.
func (s *Sink) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	cfg, err := s.config()
	if err != nil {
		return nil, err
	} else if cfg.typed != nil {
		return nil, errTyped
	}
	if o := s.spare.take(); o != nil {
		begun := false
		read, err := s.replayOn(ctx, cfg, o, ws, func(b *sdk.Batch) error { begun = true; return f(b) })
		if err == nil || begun || ctx.Err() != nil || !isOutdated(err) {
			return read, err
		}
	}
	o, err := cfg.open(ctx)
	if err != nil {
		return nil, err
	}
	return s.replayOn(ctx, cfg, o, ws, f)
}

// isOutdated reports whether a connection may only have outlived its server or its table.
func isOutdated(err error) bool {
	return errors.Is(err, pgstore.ErrReplaced) || verdict.Of(err) == verdict.Lost && sdk.KindOf(err) == sdk.KindRetryable
}

// replayOn leaves o as the spare, or closes it.
func (s *Sink) replayOn(ctx context.Context, cfg *config, o *opened, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	unwatch := cfg.dial.Watch(ctx, o.conn)
	read, err := o.replay(ctx, s.stall, ws, f)
	if err == nil {
		err = pgdial.StillWritable(ctx, o.conn)
	}
	unwatch()
	if err != nil {
		pgdial.Discard(o.conn)
		return nil, fmt.Errorf("replay %s: %w", sdk.DescribeWindows(ws), err)
	}
	s.spare.give(o)
	return read, nil
}

// replay reads coverage and rows in one snapshot: what is read is what was held
// at that moment, also while rows are written and pruned.
func (o *opened) replay(ctx context.Context, stall time.Duration, ws []sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, _ error) {
	snapshot := pgx.TxOptions{BeginQuery: "begin isolation level repeatable read read only; " + rawread.ByKey + limitStall(stall) + "; " + o.store.LockSQL()}
	err := pgx.BeginTxFunc(ctx, o.conn, snapshot, func(tx pgx.Tx) (err error) {
		if read, err = o.store.HeldWithin(ctx, tx, ws); err != nil {
			return err
		}
		if err := o.store.CheckAttached(ctx, o.conn, read); err != nil {
			return err
		}
		if err := o.checkWhole(ctx, rawtable.Select); err != nil { // last, since no lock keeps a partition from being attached
			return err
		}
		return rawread.Read(ctx, o.conn, o.table.SQL(), read, func(b *sdk.Batch) error {
			faultpoint.Hit("replay")
			return f(b)
		})
	})
	return read, err
}

// checkWhole makes sure that the commands see all rows: the others would
// count as positions without a record.
func (o *opened) checkWhole(ctx context.Context, commands ...rawtable.Command) error {
	b := &pgx.Batch{}
	o.store.QueueUnchanged(b)
	o.table.QueueAllRows(b, commands...)
	return o.conn.SendBatch(ctx, b).Close()
}

// limitStall lets the server end a replay whose reader takes nothing: its
// snapshot would keep vacuum from all of the database. How long a statement
// takes is up to the reader, and a server that waits to send is stopped by no
// timeout but TCP's.
func limitStall(d time.Duration) string {
	return fmt.Sprintf("; set local statement_timeout = 0; set local idle_in_transaction_session_timeout = %[1]d; set local tcp_user_timeout = %[1]d", d.Milliseconds())
}
