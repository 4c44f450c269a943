package sink

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
)

// loan lets the store use a writing connection between its transactions, so that a
// sink works with a server that allows it only one.
type loan struct {
	db   *opened
	turn chan struct{} // full while db is in use
	over atomic.Bool
}

var errLoanOver = errors.New("the session's connection has ended")

func newLoan(db *opened) *loan { return &loan{db: db, turn: make(chan struct{}, 1)} }

// inTurn calls f while nobody else uses the connection.
func (n *loan) inTurn(ctx context.Context, f func() error) error {
	select {
	case n.turn <- struct{}{}:
		defer func() { <-n.turn }()
		return f()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// write is the owner's turn. An error ends the loan, because its transaction may still be
// open: a borrower would commit those rows without their coverage.
func (n *loan) write(ctx context.Context, f func() error) error {
	return n.inTurn(ctx, func() error {
		err := f()
		if err != nil {
			n.over.Store(true)
		}
		return err
	})
}

// borrow is the store's turn. If that spoils the connection, the owner finds it closed.
func (n *loan) borrow(ctx context.Context, f func(*opened) error) error {
	return n.inTurn(ctx, func() error {
		if n.over.Load() {
			return errLoanOver
		}
		err := f(n.db)
		if spoils(err) {
			n.over.Store(true)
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
