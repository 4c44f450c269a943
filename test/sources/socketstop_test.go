package sources

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

// The first peer keeps the only seat until the stop, so the others' records are still in the kernel by then.
func TestGracefulStopKeepsWhatPeersHaveWritten(t *testing.T) {
	t.Parallel()
	t.Run("the host is told", func(t *testing.T) { stopWithPeersWaiting(t, (*rig.Host).Stop) })
	t.Run("all processes are told", func(t *testing.T) { stopWithPeersWaiting(t, terminateAll) })
}

// terminateAll is systemd's default way to stop a service.
func terminateAll(h *rig.Host) {
	for _, pid := range slices.Concat(h.Plugins("socket-source"), h.Plugins("parquet"), []int{h.Cmd.Process.Pid}) {
		_ = syscall.Kill(pid, syscall.SIGTERM) // Wait tells if the host had ended
	}
	h.Wait()
}

func stopWithPeersWaiting(t *testing.T, stop func(*rig.Host)) {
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
	stop(h)
	if got := len(rows(t, lake)) - 1; got != peers*each {
		t.Errorf("%d of %d records are there\n%s", got, peers*each, h.Said())
	}
}
