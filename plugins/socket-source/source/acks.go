package source

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/twg-io/twg/sdk"
)

// How often a peer is told what is durable, and how long it may take to read
// that.
const (
	ackPause   = 200 * time.Millisecond
	ackTimeout = 10 * time.Second
)

// acks tells a peer what is durable.
type acks struct {
	peer *peer
	run  *run
	told int64
	end  int64 // of the peer's records; guarded by the stream
}

// startAcks acknowledges records from a position on, until ctx ends. finish waits
// until the peer has heard of all that the run has received, or is gone.
func (p *peer) startAcks(ctx context.Context, r *run, from int64) (finish func()) {
	a, done := &acks{peer: p, run: r, told: from, end: sdk.MaxPosition}, make(chan struct{})
	p.wg.Go(func() { defer close(done); a.send(ctx) })
	return func() {
		p.reader.stream.set(func() { a.end = r.next })
		<-done
	}
}

func (a *acks) send(ctx context.Context) {
	for a.advance(ctx) && a.write() {
		select {
		case <-time.After(ackPause):
		case <-ctx.Done():
			return
		}
	}
}

// advance waits for news, and reports whether there is any.
func (a *acks) advance(ctx context.Context) bool {
	before := a.told
	err := a.peer.reader.stream.wait(ctx, func() bool {
		a.told = a.run.durable
		return a.told > before || a.told >= a.end
	})
	return err == nil && a.told > before
}

// write cuts off a peer that does not read what it has asked for. What one that
// has left sent before is still read.
func (a *acks) write() bool {
	c := a.peer.conn
	_ = c.SetWriteDeadline(time.Now().Add(ackTimeout)) // if it fails, so does the write
	_, err := c.Write([]byte(durableLine(a.told)))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		a.peer.warn("a peer does not read what is durable", "peer", c.RemoteAddr().String(), "error", err)
		c.Close()
	}
	return err == nil
}
