package source

import (
	"context"
	"net"
	"time"
)

// patience is how long, in all, a drain waits for a TCP peer. Waiting for the host does not count.
const patience = time.Second

// Drain implements sdk.Drainer.
func (r *reader) Drain(ctx context.Context) error {
	r.endIntake()
	done := make(chan struct{})
	go func() { r.wg.Wait(); close(done) }()
	select {
	case <-done:
		return r.life.Err()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// dismissOnDrain takes the connection below TLS: an alert, like any data, would
// reset a peer that has closed, and so discard what it has not sent yet.
func (p *peer) dismissOnDrain(ctx context.Context, c net.Conn) (stop func() bool) {
	return context.AfterFunc(p.intake, func() {
		switch c := c.(type) {
		case *net.UnixConn:
			_ = c.CloseRead() // Linux keeps what has arrived
		case *net.TCPConn:
			_ = c.CloseWrite()
			if p.outstays(ctx) {
				p.cutOff.Add(1)
				_ = c.CloseRead()
			}
		}
	})
}

// outstays reports whether the peer uses up the patience before its connection ends.
func (p *peer) outstays(ctx context.Context) bool {
	const sample = 10 * time.Millisecond
	for waited := time.Duration(0); waited < patience; {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(sample):
		}
		if p.reading.Load() {
			waited += sample
		}
	}
	return true
}
