package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twg-io/twg/sdk"
)

const (
	// connectInterval is the least time between two connections of a stream.
	connectInterval = time.Second
	maxBackoff      = 15 * time.Second
)

// Options bound a stream's memory and patience.
type Options struct {
	// Name says in messages where the stream leads.
	Name                       string
	MaxBytes, MaxMessages      int
	ConnectTimeout, AckTimeout time.Duration
	// Retries is how many failures the stream survives without progress in between.
	Retries int
}

// Stream keeps messages until they are acknowledged, over as many connections as that takes.
type Stream struct {
	opt       Options
	transport Transport
	queue     *queue
	waitKey   string
	finishing chan struct{}
	ended     chan struct{}
	err       error // set before ended is closed

	conn        Conn
	connectedAt time.Time
	failures    int
	lastFailure error // nil after progress
	// ackDue outlasts a close signal on a connection without progress, so that
	// a server cannot stall a stream by sending those.
	ackDue time.Time
}

// Open makes one attempt to connect. Follow it with Run or Discard.
func Open(ctx context.Context, t Transport, opt Options) (*Stream, error) {
	s := &Stream{opt: opt, transport: t, queue: newQueue(opt.MaxBytes, opt.MaxMessages), finishing: make(chan struct{}), ended: make(chan struct{})}
	s.waitKey = fmt.Sprintf("stream %p", s)
	if err := s.connect(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// Discard closes a stream that will not be run.
func (s *Stream) Discard() { s.conn.Close() }

// Send takes m over, and waits if there is no room. Any goroutine may call it.
func (s *Stream) Send(ctx context.Context, m *Message) error {
	for retry := s.queue.push(m); retry != nil; retry = s.queue.push(m) {
		select {
		case <-retry:
		case <-s.ended:
			return cmp.Or(s.err, errors.New("the stream is closed"))
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// Finish makes Run return. Call it once, when all records are settled.
func (s *Stream) Finish() { close(s.finishing) }

// Run delivers messages until Finish, the end of ctx, or a failure that lasts.
func (s *Stream) Run(ctx context.Context) error {
	defer close(s.ended)
	defer sdk.DoneWaiting(s.waitKey)
	err := s.serve(ctx)
	for err == nil && s.awaitWork(ctx) {
		err = s.reconnect(ctx)
	}
	if err = cmp.Or(ctx.Err(), err); err != nil {
		s.err = fmt.Errorf("write to %s: %w", s.opt.Name, err)
	}
	return s.err
}

// awaitWork keeps an idle stream disconnected.
func (s *Stream) awaitWork(ctx context.Context) bool {
	for s.queue.empty() {
		select {
		case <-s.queue.pushed:
		case <-s.finishing:
			return false
		case <-ctx.Done():
			return false
		}
	}
	return true
}

func (s *Stream) reconnect(ctx context.Context) error {
	select {
	case <-time.After(time.Until(s.connectedAt.Add(s.backoff()))):
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := s.connect(ctx); err != nil {
		return s.spendRetry(err)
	}
	return s.serve(ctx)
}

func (s *Stream) backoff() time.Duration {
	if s.failures < 2 {
		return connectInterval
	}
	d := min(connectInterval<<min(s.failures-1, 8), maxBackoff)
	return d/2 + rand.N(d/2)
}

func (s *Stream) connect(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, s.opt.ConnectTimeout)
	defer cancel()
	s.conn, err = s.transport.Connect(ctx)
	s.connectedAt = time.Now()
	return err
}

// serve uses the connection until it ends, and returns nil if another may follow.
func (s *Stream) serve(ctx context.Context) error {
	x := &exchange{stream: s, inherited: !s.ackDue.IsZero()}
	switch err := x.run(ctx); {
	case errors.Is(err, ErrRefused) && x.unacked() > 0:
		return s.narrow(ctx, x.unacked(), err)
	case s.queue.empty():
		return nil
	case x.phase == sending || endsStream(err):
		return s.spendRetry(err)
	case x.acked > 0:
		s.ackDue = time.Time{}
	case !s.ackDue.IsZero() && !time.Now().Before(s.ackDue):
		return s.spendRetry(s.noAck())
	}
	return nil
}
