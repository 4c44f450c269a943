package source

import (
	"context"
	"net"
	"time"
)

// patience is how long, in all, a drain waits for a TCP peer. Waiting for the host does not count.
const patience = time.Second

// farewell is how long it then waits for the peer to notice the end-of-file. It is less than the
// half second after which socat takes that for success.
const farewell = patience / 4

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

// dismissOnDrain shuts down reading, which on Linux keeps what has arrived. For TCP
// that loses what is on its way, so the peer gets time to finish. It is sent no
// end-of-file meanwhile: socat would stop early and report success.
func (p *peer) dismissOnDrain(ctx context.Context, c net.Conn) (stop func() bool) {
	return context.AfterFunc(p.intake, func() {
		switch c := c.(type) {
		case *net.UnixConn:
			_ = c.CloseRead()
		case *net.TCPConn:
			if p.outstays(ctx, patience) {
				p.showOut(ctx, c)
			}
		}
	})
}

// showOut sends the end-of-file before it stops reading. Syslog daemons never leave by
// themselves, but stop writing when they see that, and keep the rest for the next connection.
func (p *peer) showOut(ctx context.Context, c *net.TCPConn) {
	p.cutOff.Add(1)
	_ = c.CloseWrite()
	if p.outstays(ctx, farewell) {
		_ = c.CloseRead()
	}
}

// shareOf is less while others wait for a seat, so that they get their turn.
func (r *reader) shareOf(whole time.Duration) time.Duration {
	return whole / time.Duration(1+r.queued.Load()/int64(cap(r.seats)))
}

// outstays reports whether the peer uses up its share before its connection ends.
func (p *peer) outstays(ctx context.Context, whole time.Duration) bool {
	const sample = 10 * time.Millisecond
	for waited := time.Duration(0); waited < p.shareOf(whole); {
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
