package sources

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
)

// The first peer keeps the only seat until the stop, so the others' records are still in the kernel by then.
func TestGracefulStopKeepsWhatPeersHaveWritten(t *testing.T) {
	t.Parallel()
	const peers, each = 20, 100
	address := freeAddress(t)
	file, lake := pipeline(t, `accept_loss = ["socket-source"]
  shutdown_timeout = "5m"`, fmt.Sprintf(`source "socket-source" {
    config {
      cluster         = "plant"
      stream          = "sensors"
      listen          = %q
      max_connections = 1
    }
  }`, address))
	h := start(t, file)
	connect := func() (c net.Conn) {
		h.Eventually("a connection", func() bool { c, _ = net.Dial("tcp", address); return c != nil })
		return c
	}
	first := connect()
	defer first.Close()
	fmt.Fprintln(first, "first")
	h.Eventually("the first record", func() bool { return lastValue(t, lake) == "first" })
	for range peers {
		c := connect()
		if _, err := io.WriteString(c, strings.Repeat("record\n", each)); err != nil {
			t.Fatal(err)
		}
		c.Close()
	}
	h.Stop()
	if got := len(rows(t, lake)) - 1; got != peers*each {
		t.Errorf("%d of %d records are there\n%s", got, peers*each, h.Said())
	}
}
