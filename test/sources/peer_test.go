package sources

import (
	"bufio"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twg-io/twg/test/faults/verify"
	"github.com/twg-io/twg/test/rig"
)

// peer sends numbered records for as long as it lives. It forgets a record as
// soon as it was told that it is durable.
type peer struct {
	address string
	mu      sync.Mutex
	// first is the oldest record that it still has; last the newest, once it
	// is to stop making more.
	first, last int64
	stop        bool
	broken      error
	wg          sync.WaitGroup
}

func startPeer(t *testing.T) *peer {
	p := &peer{address: freeAddress(t)}
	gone := make(chan struct{})
	go func() { defer close(gone); p.run(t.Context().Done()) }()
	t.Cleanup(func() { <-gone })
	return p
}

// source is the block that listens to p.
func (p *peer) source() string {
	return fmt.Sprintf(`source "socket-source" {
    config {
      cluster = "plant"
      stream  = "sensors"
      listen  = %q
      resume  = true
    }
  }`, p.address)
}

func record(n int64) string { return fmt.Sprintf("record %d %s", n, strings.Repeat("x", int(n*7%200))) }

func (p *peer) get(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// run connects again and again until done.
func (p *peer) run(done <-chan struct{}) {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-done:
			p.wg.Wait()
			return
		case <-tick.C:
		}
		c, err := net.Dial("tcp", p.address)
		if err != nil {
			continue
		}
		p.speak(c, done)
		c.Close()
	}
}

func (p *peer) speak(c net.Conn, done <-chan struct{}) {
	in := bufio.NewReader(c)
	line, err := in.ReadString('\n')
	if err != nil {
		return
	}
	var next int64
	if _, err := fmt.Sscanf(line, "RESUME sensors %d\n", &next); err != nil {
		p.get(func() { p.broken = fmt.Errorf("asked with %q", line) })
		return
	}
	p.get(func() {
		if next < p.first || next > p.last {
			p.broken = fmt.Errorf("asked for %d; records [%d,%d) are there", next, p.first, p.last)
		}
	})
	fmt.Fprintf(c, "OK %d ACK\n", next)
	p.wg.Go(func() {
		defer c.Close()
		p.listen(in)
	})
	p.send(c, next, done)
}

// listen forgets what is durable.
func (p *peer) listen(in *bufio.Reader) {
	for {
		line, err := in.ReadString('\n')
		if err != nil {
			return
		}
		next, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimPrefix(line, "DURABLE "), "\n"), 10, 64)
		p.get(func() {
			if err != nil || next < p.first || next > p.last {
				p.broken = fmt.Errorf("told %q; records [%d,%d) are there", line, p.first, p.last)
			}
			p.first = next
		})
	}
}

func (p *peer) send(c net.Conn, at int64, done <-chan struct{}) {
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		var until int64
		p.get(func() {
			if at == p.last && !p.stop {
				p.last += 5
			}
			until = p.last
		})
		for ; at < until; at++ {
			if _, err := fmt.Fprintln(c, record(at)); err != nil {
				return
			}
		}
		select {
		case <-tick.C:
		case <-done:
			return
		}
		if _, err := c.Write(nil); err != nil { // listen has closed it
			return
		}
	}
}

// awaitDurable waits until h has confirmed the records below next. It fails if a host has ever
// asked for a record again that it had confirmed.
func (p *peer) awaitDurable(t *testing.T, h *rig.Host, next int64) {
	t.Helper()
	var broken error
	h.Eventually("word that records are durable", func() (ok bool) {
		p.get(func() { ok, broken = p.first >= next, p.broken })
		return ok || broken != nil
	})
	if broken != nil {
		t.Fatal(broken)
	}
}

// finish makes a few last records, which show that h is up, and waits for them.
func (p *peer) finish(t *testing.T, h *rig.Host) {
	t.Helper()
	p.get(func() { p.stop, p.last = true, p.last+5 })
	p.awaitDurable(t, h, p.last)
}

func (p *peer) wantEachOnce(t *testing.T, lake string, rows []verify.Row) {
	t.Helper()
	seen := map[int64]bool{}
	for _, r := range rows {
		if string(r.Value) != record(r.Position) || seen[r.Position] {
			t.Fatalf("%s, position %d: %.40q, there before: %t", lake, r.Position, r.Value, seen[r.Position])
		}
		seen[r.Position] = true
	}
	if int64(len(seen)) != p.last {
		t.Errorf("%s has %d of %d records", lake, len(seen), p.last)
	}
	t.Logf("%d records", len(seen))
}
