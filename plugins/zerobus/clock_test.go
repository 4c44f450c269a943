package main

import (
	"context"
	"fmt"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/plugins/zerobus/ingest"
)

// wire is a transport without a network, so that a stream can run on a fake clock.
// It is also the owner of its records.
type wire struct {
	serve    func(c *wireConn)
	begun    time.Time
	connects []time.Duration
	acked    []int
	refused  []int
}

type wireConn struct {
	sent, closed chan struct{}
	events       chan ingest.Event
	failure      chan error
}

func (w *wire) Connect(context.Context) (ingest.Conn, error) {
	w.connects = append(w.connects, time.Since(w.begun))
	c := &wireConn{make(chan struct{}), make(chan struct{}), make(chan ingest.Event, 100), make(chan error, 1)}
	go w.serve(c)
	return c, nil
}

func (w *wire) Acked(tags []int) { w.acked = append(w.acked, tags...) }

func (w *wire) Refused(_ context.Context, tag int, _ error) error {
	w.refused = append(w.refused, tag)
	return nil
}

func (c *wireConn) Send(int64, *ingest.Message) error {
	select {
	case c.sent <- struct{}{}:
		return nil
	case <-c.closed:
		return io.EOF
	}
}

func (c *wireConn) Recv() (e ingest.Event, err error) {
	select {
	case e = <-c.events:
	case err = <-c.failure:
	case <-c.closed:
		err = io.EOF
	}
	return e, err
}

func (c *wireConn) CloseSend() error { close(c.sent); return nil }
func (c *wireConn) Close()           { close(c.closed) }

func (c *wireConn) ackAfter(d time.Duration, offset int64) {
	time.Sleep(d)
	c.events <- ingest.Event{Acked: offset}
}

// play sends three messages, of which two may be in flight, and says what came of them.
func (w *wire) play(t *testing.T) string {
	w.begun = time.Now()
	s := must(ingest.Open(t.Context(), w, ingest.Options{MaxBytes: 1 << 20, MaxMessages: 2, AckTimeout: 3500 * time.Millisecond}))
	var wg sync.WaitGroup
	end := ""
	wg.Go(func() {
		if s.Run(t.Context()) != nil {
			end = fmt.Sprint(", failed at ", time.Since(w.begun))
		}
	})
	for tag := range 3 {
		m := ingest.NewMessage(w, 0, 0)
		m.Add(tag, nil)
		_ = s.Send(t.Context(), m) // Run has the same error
	}
	time.Sleep(time.Hour)
	s.Finish()
	wg.Wait()
	return fmt.Sprint("connects ", w.connects, ", acked ", w.acked, ", refused ", w.refused, end)
}

var timedCases = []struct {
	name, want string
	serve      func(*wireConn)
}{
	{"progress resets the timeout, and an ack may overtake its send", "connects [0s], acked [0 1 2], refused []", func(c *wireConn) {
		for offset := range int64(3) {
			c.ackAfter(3*time.Second, offset)
			<-c.sent
		}
	}},
	{"repeated acks do not", "connects [0s], acked [0], refused [], failed at 4.5s", func(c *wireConn) {
		for range 10 {
			c.ackAfter(time.Second, 0)
		}
	}},
	{"nor do close signals", "connects [0s 1s 2s 3s], acked [], refused [], failed at 3.5s", func(c *wireConn) {
		c.events <- ingest.Event{Closing: true}
	}},
	{"the third message waits", "connects [0s], acked [], refused [], failed at 1s", func(c *wireConn) {
		<-c.sent
		<-c.sent
		c.ackAfter(time.Second, 2)
	}},
	{"late acks count", "connects [0s 2.5s 5s], acked [0 1 2], refused []", func(c *wireConn) {
		<-c.sent
		c.events <- ingest.Event{Closing: true, Grace: 2 * time.Second}
		for open := true; open; {
			_, open = <-c.sent
		}
		c.ackAfter(400*time.Millisecond, 0)
	}},
	{"a search connects once a second", "connects [0s 1s 2s 3s 4s], acked [], refused [0 1 2]", func(c *wireConn) {
		<-c.sent
		time.Sleep(time.Millisecond)
		c.failure <- ingest.ErrRefused
	}},
}

func TestTiming(t *testing.T) {
	for _, c := range timedCases {
		synctest.Test(t, func(t *testing.T) {
			if got := (&wire{serve: c.serve}).play(t); got != c.want {
				t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
			}
		})
	}
}
