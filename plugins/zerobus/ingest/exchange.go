package ingest

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
)

// lateAcks is how long acknowledgements are awaited after a half-close.
const lateAcks = 500 * time.Millisecond

type phase int

const (
	sending    phase = iota
	draining         // after a close signal
	halfClosed       // nothing more can be sent
)

// exchange is the life of one connection. The oldest message of the queue has the
// offset acked.
type exchange struct {
	stream      *Stream
	phase       phase
	phaseEnds   <-chan time.Time
	sent, acked int64 // counts of messages
	inherited   bool  // ackDue is an earlier connection's, so sending again does not put it off
	outbox      chan *Message
	events      chan Event
	broken      chan error
}

func (x *exchange) unacked() int { return int(x.sent - x.acked) }

// run returns why the connection ended.
func (x *exchange) run(ctx context.Context) (err error) {
	x.outbox, x.events, x.broken = make(chan *Message), make(chan Event), make(chan error, 1)
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { x.send(ctx) })
	wg.Go(func() { x.broken <- x.receive(ctx) })
	for err == nil {
		err = x.step(ctx)
	}
	cancel()
	x.stream.conn.Close()
	wg.Wait()
	return err
}

func (x *exchange) send(ctx context.Context) {
	for offset := int64(0); ; offset++ {
		select {
		case m, open := <-x.outbox:
			if !open {
				_ = x.stream.conn.CloseSend() // Recv reports what went wrong
			}
			if !open || x.stream.conn.Send(offset, m) != nil {
				return
			}
			faultpoint.Hit("sent")
		case <-ctx.Done():
			return
		}
	}
}

func (x *exchange) receive(ctx context.Context) error {
	for {
		e, err := x.stream.conn.Recv()
		if err != nil {
			return err
		}
		select {
		case x.events <- e:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (x *exchange) step(ctx context.Context) error {
	if x.phase == draining && x.unacked() == 0 {
		x.halfClose()
	}
	outbox, next := x.next()
	select {
	case outbox <- next:
		next.lent.Add(int32(next.loans()))
		x.sent++ // before Send returns, since the acknowledgement may come first
	case <-x.stream.queue.pushed:
	case e := <-x.events:
		return x.handle(e)
	case <-x.finishing():
		x.halfClose()
	case <-x.phaseEnds:
		if x.phase == halfClosed {
			return io.EOF
		}
		x.halfClose()
	case <-x.ackTimer():
		return x.overdue()
	case err := <-x.broken:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}

// next returns a nil channel if nothing may be sent now.
func (x *exchange) next() (chan<- *Message, *Message) {
	m := x.stream.queue.at(x.unacked())
	if m == nil || x.phase != sending || x.unacked() > 0 && x.stream.queue.at(0).suspect {
		return nil, nil
	}
	return x.outbox, m
}

func (x *exchange) finishing() <-chan struct{} {
	if x.phase == halfClosed {
		return nil
	}
	return x.stream.finishing
}

func (x *exchange) ackTimer() <-chan time.Time {
	s := x.stream
	if s.queue.empty() {
		return nil
	}
	if s.ackDue.IsZero() {
		s.ackDue = time.Now().Add(s.opt.AckTimeout)
	}
	return time.After(time.Until(s.ackDue))
}

// overdue lets the time count from when the oldest message last moved. Over a slow link it
// would otherwise be given up halfway, and begun again for ever.
func (x *exchange) overdue() error {
	s := x.stream
	due := s.queue.at(0).movedAt().Add(s.opt.AckTimeout)
	if x.inherited && x.acked == 0 || !time.Now().Before(due) {
		return s.noAck()
	}
	s.ackDue = due
	return nil
}

func (x *exchange) halfClose() {
	close(x.outbox)
	x.phase, x.phaseEnds = halfClosed, time.After(lateAcks)
}

func (x *exchange) handle(e Event) error {
	if !e.Closing {
		return x.acknowledge(e.Acked)
	}
	if x.phase == sending {
		x.phase, x.phaseEnds = draining, time.After(e.Grace)
	}
	return nil
}

// acknowledge takes a repeated offset, which at first is -1, as the vendor's SDK does.
func (x *exchange) acknowledge(offset int64) error {
	if offset < x.acked-1 || offset >= x.sent {
		return fmt.Errorf("the service acknowledged the impossible offset %d, with %d messages sent and %d acknowledged", offset, x.sent, x.acked)
	}
	for ; x.acked <= offset; x.acked++ {
		faultpoint.Hit("acked")
		m := x.stream.queue.pop()
		x.stream.progress()
		m.recycle()
		m.owner.Acked(m.tags)
	}
	return nil
}
