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

// dismissOnDrain shuts down reading, which on Linux keeps what has arrived. For TCP
// that loses what is on its way, so the peer gets time to finish. It is sent no
// end-of-file meanwhile: socat would stop early and report success.
func (p *peer) dismissOnDrain(ctx context.Context, c net.Conn) (stop func() bool) {
	return context.AfterFunc(p.intake, func() {
		switch c := c.(type) {
		case *net.UnixConn:
			_ = c.CloseRead()
		case *net.TCPConn:
			if p.outstays(ctx) {
				p.cutOff.Add(1)
				_ = c.CloseRead()
			}
		}
	})
}

// shareOfPatience is less while others wait for a seat, so that they get their turn.
func (r *reader) shareOfPatience() time.Duration {
	return patience / time.Duration(1+r.queued.Load()/int64(cap(r.seats)))
}

// outstays reports whether the peer uses up its share before its connection ends.
func (p *peer) outstays(ctx context.Context) bool {
	const sample = 10 * time.Millisecond
	for waited := time.Duration(0); waited < p.shareOfPatience(); {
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
