package source

import (
	"net"
	"strings"
	"testing"
)

func TestAPeerThatHalfClosesHearsOfItsLastRecord(t *testing.T) {
	h, c, _ := halfClosed(t)
	h.commit(1)
	c.expect("DURABLE 1")
	h.commit(2)
	c.expect("DURABLE 2")
	c.expectEnd()
}

func TestAHalfClosedPeerGivesWayToTheNext(t *testing.T) {
	h, old, path := halfClosed(t)
	c := dial(t, "unix", path)
	c.expect("RESUME s 0")
	c.send("OK 2\nc\n")
	h.await("a", "b", "c")
	old.expectEnd()
}

func TestAPeerMayLeaveWithoutItsLastAcks(t *testing.T) {
	h, c, path := halfClosed(t)
	c.Close()
	dial(t, "unix", path).expect("RESUME s 0") // takes the only other seat
	h.commit(1)
	dial(t, "unix", path).expect("RESUME s 1")
	if h.close(); strings.Contains(h.log.String(), "WARN") {
		t.Error(h.log.String())
	}
}

// halfClosed returns a peer that has sent two records, which are not durable, and its end.
func halfClosed(t *testing.T) (h *host, c *client, path string) {
	t.Helper()
	t.Chdir(t.TempDir()) // a socket's path must be short
	path = "socket"
	h = newHost(t).open(`"listen":"unix:%s","resume":true,"max_connections":1`, path)
	c = dial(t, "unix", path)
	c.expect("RESUME s 0")
	c.send("OK 0 ACK\na\nb\n")
	if err := c.Conn.(*net.UnixConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	h.await("a", "b")
	return h, c, path
}
