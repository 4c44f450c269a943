package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// resume asks the peer for the first record that is not durable, and sends what
// it says under the current run. A new run needs a new connection. hangUp ends
// this one.
func (p *peer) resume(ctx context.Context, hangUp context.CancelFunc) error {
	r, err := p.reader.stream.current(ctx)
	if err != nil {
		return nil
	}
	whole := ctx // of the connection: a gap ends the run first, and is told all the same
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(r.ctx, func() { cancel(); p.conn.Close() })
	defer stop()
	asked := r.durableAt(p.reader.stream)
	a, err := p.ask(asked)
	if err != nil || ctx.Err() != nil {
		return unlessOver(ctx, err)
	}
	defer p.speaker.replace(hangUp)() // from here on nobody else moves r.next
	if a.position < asked || a.position > r.next {
		return p.gap(whole, r, a.position)
	}
	awaitAcks := func() {}
	if a.acks {
		awaitAcks = p.startAcks(ctx, r, asked)
	}
	err = p.goOn(ctx, r, r.next-a.position)
	if errors.Is(err, errNoRepeat) {
		return p.gap(whole, r, a.position)
	}
	if err == nil {
		awaitAcks() // a peer that has closed only its own direction still reads
	}
	return unlessOver(ctx, err)
}

var errNoRepeat = errors.New("other records came under these numbers before")

// unlessOver: what ends a connection whose run has ended is no news.
func unlessOver(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// ask sends RESUME and reads the answer.
func (p *peer) ask(next int64) (answer, error) {
	deadline := time.Now().Add(p.set.HandshakeTimeout)
	if err := p.conn.SetWriteDeadline(deadline); err != nil {
		return answer{}, err
	}
	if _, err := p.conn.Write([]byte(resumeLine(p.set.Stream, next))); err != nil {
		return answer{}, fmt.Errorf("send RESUME: %w", asProbe(err))
	}
	p.buf = make([]byte, maxAnswer+1)
	for {
		end := bytes.IndexByte(p.buf[:p.hi], '\n')
		if end > maxAnswer || end < 0 && p.hi > maxAnswer {
			return answer{}, errors.New("the peer did not answer RESUME with a line")
		}
		if end >= 0 {
			p.lo = end + 1
			return parseAnswer(string(p.buf[:end]))
		}
		if err := p.read(len(p.buf), deadline); err != nil {
			if p.hi == 0 {
				err = asProbe(err)
			}
			return answer{}, fmt.Errorf("read the answer to RESUME: %w", err)
		}
	}
}

// gap says that the peer does not have the record that is wanted. The run waits
// for the host.
func (p *peer) gap(ctx context.Context, r *run, available int64) error {
	id := p.reader.stream.id
	if err := p.reader.stream.finish(ctx, r); err != nil {
		return nil
	}
	advice := ""
	if available < r.next {
		advice = " (if it has lost its count, give the setting stream a new name)"
	}
	p.events.Gap(sdk.Gap{Stream: id, Run: r.id, Wanted: r.next, Available: available, Cause: sdk.GapOutOfRange,
		Reason: fmt.Sprintf("the peer %s answered RESUME with position %d%s", p.conn.RemoteAddr(), available, advice)})
	return nil
}

// goOn sends what comes, under the run, except for the first repeated records:
// the host has those from an earlier connection.
func (p *peer) goOn(ctx context.Context, r *run, repeated int64) error {
	for {
		records, err := p.gather(ctx)
		n := min(repeated, int64(len(records)))
		if !r.received.match(records[:n], repeated) {
			return errNoRepeat
		}
		records, repeated = records[n:], repeated-n
		if len(records) > 0 {
			switch err := p.deliverUnder(ctx, r, records); {
			case errors.Is(err, errRunOver):
				return nil // the peer sends them again
			case err != nil:
				p.fail(err)
				return nil
			}
			r.received.add(records, r.next-r.durableAt(p.reader.stream))
		}
		if err != nil {
			return p.ended(err)
		}
	}
}

func (r *run) durableAt(s *stream) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return r.durable
}
