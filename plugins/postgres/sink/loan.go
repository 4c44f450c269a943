package sink

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
)

// loan lets the store use a writing connection between its transactions, so that a
// sink works with a server that allows it only one.
type loan struct {
	db      *opened
	turn    chan struct{} // full while db is in use
	over    atomic.Bool
	spoiled error // by a borrower; guarded by turn
}

// borrowPatience is how long the store waits for a write before it asks the server for a
// connection again. The write may be waiting for a backend that Acquire would terminate.
const borrowPatience = time.Second

var errNotLent = errors.New("the session's connection is busy or has ended")

func newLoan(db *opened) *loan { return &loan{db: db, turn: make(chan struct{}, 1)} }

// inTurn calls f while nobody else uses the connection. giveUp may be nil.
func (n *loan) inTurn(ctx context.Context, giveUp <-chan time.Time, f func() error) error {
	select {
	case n.turn <- struct{}{}:
		defer func() { <-n.turn }()
		return f()
	case <-giveUp:
		return errNotLent
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// write is the owner's turn. An error ends the loan, because its transaction may still be
// open: a borrower would commit those rows without their coverage.
func (n *loan) write(ctx context.Context, f func() error) error {
	return n.inTurn(ctx, nil, func() error {
		if n.spoiled != nil {
			return fmt.Errorf("the store has failed on this connection: %s", n.spoiled.Error())
		}
		err := f()
		if err != nil {
			n.over.Store(true)
		}
		return err
	})
}

// borrow is the store's turn.
func (n *loan) borrow(ctx context.Context, f func(*opened) error) error {
	return n.inTurn(ctx, time.After(borrowPatience), func() error {
		if n.over.Load() {
			return errNotLent
		}
		err := f(n.db)
		if spoils(err) {
			n.over.Store(true)
			n.spoiled = err
			pgdial.Discard(n.db.conn)
		}
		return err
	})
}

// end waits for a borrower, and lets in no other.
func (n *loan) end() {
	n.over.Store(true)
	n.turn <- struct{}{}
	<-n.turn
}

// liveLoan returns the loan of the session that runs, or nil.
func (s *Sink) liveLoan() *loan {
	if w, ok := s.sessions.Newest(); ok && !w.Over() && !w.loan.over.Load() {
		return w.loan
	}
	return nil
}
