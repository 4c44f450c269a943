package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/plugins/socket-source/framing"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	// readBytes is how much is read at once.
	readBytes = 128 << 10
	// linger is how long records wait for more to travel with.
	linger = 4 * time.Millisecond
)

// peer is a connection that is read from. One goroutine uses it.
type peer struct {
	*reader
	conn    net.Conn
	decoder framing.Decoder
	buf     []byte
	lo, hi  int // what is read and not taken yet
	builder frame.Builder
	reading atomic.Bool // watched by a drain
}

func newPeer(r *reader, c net.Conn) *peer {
	return &peer{reader: r, conn: c, decoder: decoderOf(r.set)}
}

// stream sends what the peer says under whatever run there is.
func (p *peer) stream(ctx context.Context) error {
	for {
		if err := p.awaitByte(); err != nil {
			return p.ended(err)
		}
		if _, err := p.reader.stream.current(ctx); err != nil {
			return nil
		}
		records, err := p.gather(ctx)
		if len(records) > 0 {
			if err := p.deliver(ctx, records); err != nil {
				p.fail(err)
				return nil
			}
		}
		if err != nil {
			return p.ended(err)
		}
	}
}

// awaitByte needs neither a run nor credit, so that a drain sees the end of a
// connection while the sink is away.
func (p *peer) awaitByte() error {
	if p.lo < p.hi {
		return nil
	}
	p.makeRoom()
	return p.read(1, p.idleDeadline())
}

// ended says what the end of a connection means.
func (p *peer) ended(err error) error {
	switch {
	case errors.Is(err, io.EOF) && p.lo == p.hi:
		return nil
	case errors.Is(err, io.EOF):
		err = errors.New("it ended within a record")
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = errors.New("it said nothing for idle_timeout")
	}
	if p.lo < p.hi {
		return fmt.Errorf("%w; %d %w%s", err, p.hi-p.lo, errDropped, p.framingHint())
	}
	return err
}

var errDropped = errors.New("bytes are dropped")

func (p *peer) framingHint() string {
	switch rest := p.buf[p.lo:p.hi]; {
	case p.set.Framing != "syslog" && framing.IsCounted(rest):
		return `. For syslog's octet counting, set framing = "syslog"`
	case p.set.Framing != "length" && p.set.Framing != "nul" && bytes.IndexByte(rest, 0) > 0:
		return `. If it ends its records with a zero byte, set framing = "nul"`
	}
	return ""
}

// gather reads until there is a record, and takes with it what else comes at
// once, up to what a frame should hold. The records are good until the next
// call. An error may come beside records that were read before it.
func (p *peer) gather(ctx context.Context) (records [][]byte, err error) {
	var until time.Time
	for size := 0; ; {
		record, n, err := p.decoder.Next(p.buf[p.lo:p.hi])
		switch {
		case err != nil:
			return records, err
		case n > 0 && len(records) > 0 && (len(records) >= p.limits.FrameRecords || size+len(record) > p.limits.FrameBytes || len(record) > p.limits.MaxRecordBytes):
			return records, nil
		case n > 0:
			p.lo += n
			size += len(record)
			records = append(records, record)
			if len(records) == 1 {
				until = time.Now().Add(linger)
			}
			continue
		case len(records) > 0 && (p.hi == len(p.buf) || !time.Now().Before(until)):
			return records, nil // what was found must not move
		case len(records) > 0:
			err = p.read(len(p.buf), until)
		default:
			err = p.fill(ctx)
		}
		if len(records) > 0 && errors.Is(err, os.ErrDeadlineExceeded) {
			return records, nil
		}
		if err != nil {
			return records, err
		}
	}
}

// fill reads more, with credit.
func (p *peer) fill(ctx context.Context) error {
	p.makeRoom()
	if _, err := p.events.WaitCredit(ctx); err != nil {
		return err
	}
	return p.read(len(p.buf), p.idleDeadline())
}

func (p *peer) makeRoom() {
	p.hi, p.lo = copy(p.buf, p.buf[p.lo:p.hi]), 0
	if p.hi == len(p.buf) || len(p.buf) < readBytes {
		p.buf = slices.Grow(p.buf, max(readBytes, len(p.buf)))
		p.buf = p.buf[:cap(p.buf)]
	}
}

func (p *peer) idleDeadline() time.Time {
	if p.set.IdleTimeout <= 0 {
		return time.Time{}
	}
	return time.Now().Add(p.set.IdleTimeout)
}

// read reads once, up to an index of the buffer and until a time; zero: for ever.
func (p *peer) read(end int, until time.Time) error {
	if err := p.conn.SetReadDeadline(until); err != nil {
		return err
	}
	p.reading.Store(true)
	n, err := p.conn.Read(p.buf[p.hi:end])
	p.reading.Store(false)
	p.hi += n
	if n > 0 {
		return nil // an error comes again
	}
	return err
}
