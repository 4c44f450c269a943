package wire

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// bypass is a connection that carries the payloads of one stream, in the order of
// their messages. It spares both sides what gRPC does with a large message: cutting it
// into pieces of 16 KiB, and joining them again.
//
// A nil *bypass stands for a stream whose payloads travel in its messages.
type bypass struct{ conn net.Conn }

// newBypass closes conn when the stream ends.
func newBypass(stream context.Context, conn net.Conn) *bypass {
	b := &bypass{conn}
	context.AfterFunc(stream, b.close)
	return b
}

func (b *bypass) close() {
	if b != nil {
		b.conn.Close()
	}
}

// send sends a batch's message with msg, and then its payload.
func (b *bypass) send(msg func(any) error, o *outgoing) error {
	if b == nil {
		return msg(o)
	}
	defer o.release()
	if err := msg(announcement{o}); err != nil {
		return err
	}
	return b.write(o.payload)
}

// write goes piece by piece, so that what was encrypted is still in the cache when it is sent.
func (b *bypass) write(parts [][]byte) error {
	for _, part := range parts {
		for piece := range slices.Chunk(part, writeBuffer) {
			if _, err := b.conn.Write(piece); err != nil {
				return b.broken("send batch", err)
			}
		}
	}
	return nil
}

// fill reads the n bytes that a message has announced into its payload, in memory that
// recycle takes.
func (b *bypass) fill(payload *[]byte, n uint32) error {
	switch {
	case n == 0:
		return nil
	case b == nil || len(*payload) > 0:
		return violation("a batch announces a payload, but has one or has no bypass")
	case n > MaxMessageBytes:
		return violation("a batch announces %d bytes; %d is the most", n, MaxMessageBytes)
	}
	*payload = *pool.Get(int(n))
	if _, err := io.ReadFull(b.conn, *payload); err != nil {
		return b.broken("receive batch", err)
	}
	return nil
}

// broken closes the connection, so that no later payload is taken for the rest of this one.
func (b *bypass) broken(op string, err error) error {
	b.close()
	return connectionGone(op, err)
}

func connectionGone(op string, err error) error {
	return &sdk.Error{Op: op, Kind: sdk.KindRetryable, Scope: sdk.ScopePlugin, Err: fmt.Errorf("%w: %s", ErrConnection, err.Error())}
}
