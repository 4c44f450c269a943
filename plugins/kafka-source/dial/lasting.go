package dial

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk/socket"
)

// Lasting returns a dial that goes on when its caller's deadline has passed, and leaves the
// connection to the next caller. While the first name server is down, each look-up takes five
// seconds, and no request with a deadline as short would ever get a connection.
func Lasting(dial socket.DialFunc) socket.DialFunc {
	return (&lasting{dial: dial}).get
}

type lasting struct {
	dial socket.DialFunc
	late sync.Map // a chan net.Conn for each address
}

type result struct {
	conn net.Conn
	err  error
}

func (l *lasting) lateOnes(address string) chan net.Conn {
	c, _ := l.late.LoadOrStore(address, make(chan net.Conn))
	return c.(chan net.Conn)
}

func (l *lasting) get(ctx context.Context, network, address string) (net.Conn, error) {
	select {
	case conn := <-l.lateOnes(address):
		return conn, nil
	default:
		return l.begin(ctx, network, address).await(ctx)
	}
}

// attempt is a dial that is under way.
type attempt struct {
	done   chan result
	late   chan net.Conn
	cancel context.CancelFunc
}

func (l *lasting) begin(ctx context.Context, network, address string) attempt {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	a := attempt{make(chan result, 1), l.lateOnes(address), cancel}
	go func() {
		defer cancel()
		conn, err := l.dial(ctx, network, address)
		a.done <- result{conn, err}
	}()
	return a
}

func (a attempt) await(ctx context.Context) (conn net.Conn, _ error) {
	select {
	case r := <-a.done:
		return r.conn, r.err
	case conn = <-a.late:
		go a.leave(false)
		return conn, nil
	case <-ctx.Done():
		go a.leave(errors.Is(ctx.Err(), context.DeadlineExceeded))
		return nil, abandoned(ctx.Err())
	}
}

// leave deals with a connection that nobody waits for.
func (a attempt) leave(wanted bool) {
	if !wanted {
		a.cancel()
	}
	if r := <-a.done; r.err == nil && (!wanted || !a.handOn(r.conn)) {
		r.conn.Close()
	}
}

func (a attempt) handOn(conn net.Conn) bool {
	select {
	case a.late <- conn:
		return true
	case <-time.After(Timeout):
		return false
	}
}

// abandoned is the error that package net has for such a dial.
func abandoned(cause error) error {
	if errors.Is(cause, context.DeadlineExceeded) {
		cause = timeout{cause}
	}
	return &net.OpError{Op: "dial", Net: "tcp", Err: cause}
}

type timeout struct{ error }

func (timeout) Error() string   { return "i/o timeout" }
func (timeout) Timeout() bool   { return true }
func (t timeout) Unwrap() error { return t.error }
