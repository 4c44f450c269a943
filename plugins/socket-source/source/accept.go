package source

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"
)

// errProbe is a connection that was closed without a word, as health checks do.
var errProbe = errors.New("the peer left without a word")

// asProbe judges what ended a connection that has said nothing yet.
func asProbe(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) {
		return errProbe
	}
	return err
}

// listener is a TCP or unix one.
type listener interface {
	net.Listener
	syscall.Conn
	SetDeadline(time.Time) error
}

// accept takes peers until the intake ends, and then those that still wait.
func (r *reader) accept(ctx context.Context, l listener) error {
	interrupted := make(chan struct{})
	defer context.AfterFunc(r.intake, func() { _ = l.SetDeadline(time.Now()); close(interrupted) })()
	for r.intake.Err() == nil {
		if err := r.acceptOne(ctx, l); err != nil && r.intake.Err() == nil {
			return err
		}
	}
	<-interrupted
	r.attendWaiting(ctx, l)
	return nil
}

// acceptOne needs a seat: without one, peers wait at the operating system.
func (r *reader) acceptOne(ctx context.Context, l listener) error {
	if !r.takeSeat(r.intake) {
		return nil
	}
	c, err := persist(r.intake, r, accepting, l.Accept)
	if err != nil {
		<-r.seats
		return err
	}
	r.wg.Go(func() { r.attend(ctx, c) })
	return nil
}

func (r *reader) takeSeat(ctx context.Context) bool {
	select {
	case r.seats <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// attend serves one peer and closes its connection.
func (r *reader) attend(ctx context.Context, c net.Conn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { c.Close() })
	defer stop()
	defer c.Close()
	from := c.RemoteAddr().String()
	r.peers.Add(1)
	err := r.talk(ctx, cancel, c)
	r.peers.Add(-1)
	<-r.seats
	switch {
	case err == nil || errors.Is(err, errProbe) || ctx.Err() != nil:
	case errors.Is(err, errDropped): // a kind of its own, which no other warning holds back
		r.warn("a peer's connection is closed within a record", "peer", from, "error", err)
	default:
		r.warn("a peer's connection is closed", "peer", from, "error", err)
	}
}

// talk secures the connection and reads from it.
func (r *reader) talk(ctx context.Context, cancel context.CancelFunc, c net.Conn) error {
	p := newPeer(r, c)
	if !r.set.Resume {
		defer p.dismissOnDrain(ctx, c)()
	}
	if err := p.secure(ctx); err != nil {
		return fmt.Errorf("TLS: %w", asProbe(err))
	}
	if !r.set.Resume {
		return p.stream(ctx)
	}
	return p.resume(ctx, cancel)
}

func (p *peer) secure(ctx context.Context) error {
	if p.tls == nil {
		return nil
	}
	secured := tls.Server(p.conn, p.tls)
	p.conn = secured
	ctx, cancel := context.WithTimeout(ctx, p.set.HandshakeTimeout)
	defer cancel()
	p.reading.Store(true)
	defer p.reading.Store(false)
	return secured.HandshakeContext(ctx)
}
