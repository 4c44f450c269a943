package source

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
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

// accept takes as many peers as there are seats: the others wait at the
// operating system.
func (r *reader) accept(ctx context.Context, l net.Listener) error {
	for {
		select {
		case r.seats <- struct{}{}:
		case <-ctx.Done():
			return nil
		}
		c, err := persist(ctx, r, accepting, l.Accept)
		if err != nil {
			return err
		}
		r.wg.Go(func() { r.attend(ctx, c) })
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
	if err != nil && !errors.Is(err, errProbe) && ctx.Err() == nil {
		r.warn("a peer's connection is closed", "peer", from, "error", err)
	}
}

// talk secures the connection and reads from it.
func (r *reader) talk(ctx context.Context, cancel context.CancelFunc, c net.Conn) error {
	if r.tls != nil {
		secured := tls.Server(c, r.tls)
		hello, stop := context.WithTimeout(ctx, r.set.HandshakeTimeout)
		defer stop()
		if err := secured.HandshakeContext(hello); err != nil {
			return fmt.Errorf("TLS: %w", asProbe(err))
		}
		c = secured
	}
	p := newPeer(r, c)
	if !r.set.Resume {
		return p.stream(ctx)
	}
	return p.resume(ctx, cancel)
}
