package sources

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/test/services/daemon"
)

func freeAddress(t *testing.T) string {
	t.Helper()
	port, err := daemon.FreePort()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint("127.0.0.1:", port)
}

// TestResumableSurvivesKills: the peer has nothing any more that it was told is
// durable, and still every record is there, once, at its position.
func TestResumableSurvivesKills(t *testing.T) {
	t.Parallel()
	p := startPeer(t)
	file, lake := pipeline(t, "", p.source())
	h := torment(t, seed(t), kills, "socket-source", file, lake)
	h.Eventually("a thousand records", func() (enough bool) {
		p.get(func() { enough = p.last >= 1000 })
		return enough
	})
	p.finish(t, h)
	h.Stop()
	p.wantEachOnce(t, lake, rows(t, lake))
}

// TestArrivalNeverReuses: without resume kills lose records, and that is all
// that they do: none is there twice, no position was given twice, and what came
// while nothing was killed is there.
func TestArrivalNeverReuses(t *testing.T) {
	t.Parallel()
	rnd := seed(t)
	address := freeAddress(t)
	file, lake := pipeline(t, `accept_loss = ["socket-source"]`, fmt.Sprintf(`source "socket-source" {
    config {
      cluster = "plant"
      stream  = "sensors"
      listen  = %q
    }
  }`, address))
	done, gone := make(chan struct{}), make(chan struct{})
	sent := 0
	go func() { defer close(gone); sent = pour(address, done) }()
	h := torment(t, rnd, kills, "socket-source", file, lake)
	close(done)
	<-gone
	// What a process receives that is about to end is lost too, so the last one
	// is sent until one of them arrives.
	tick := time.NewTicker(500 * time.Millisecond)
	defer tick.Stop()
	h.Eventually("the last record", func() bool {
		if c, err := net.Dial("tcp", address); err == nil {
			sent++
			fmt.Fprintf(c, "the last one, %d\n", sent)
			c.Close()
		}
		<-tick.C
		return strings.Contains(lastValue(t, lake), "the last one")
	})
	h.Stop()
	values, positions := map[string]bool{}, map[int64]bool{}
	for _, r := range rows(t, lake) {
		if values[string(r.Value)] || positions[r.Position] {
			t.Errorf("position %d, %q: there before: %t and %t", r.Position, r.Value, positions[r.Position], values[string(r.Value)])
		}
		values[string(r.Value)], positions[r.Position] = true, true
	}
	if len(values) < sent/10 || len(values) > sent {
		t.Errorf("%d of %d records are there", len(values), sent)
	}
	t.Logf("%d of %d records are there", len(values), sent)
}

// pour sends numbered records, each once, over one connection after the other.
func pour(address string, done <-chan struct{}) (sent int) {
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	var c net.Conn
	for {
		select {
		case <-done:
			if c != nil {
				c.Close()
			}
			return sent
		case <-tick.C:
		}
		if c == nil {
			c, _ = net.Dial("tcp", address)
			continue
		}
		_ = c.SetWriteDeadline(time.Now().Add(time.Second))
		sent++
		if _, err := fmt.Fprintf(c, "record %d\n", sent); err != nil {
			c.Close()
			c = nil
		}
	}
}

// lastValue is the value with the highest position.
func lastValue(t *testing.T, lake string) (value string) {
	var last int64 = -1
	for _, r := range rows(t, lake) {
		if r.Position > last {
			last, value = r.Position, string(r.Value)
		}
	}
	return value
}
