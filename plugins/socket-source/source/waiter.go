package source

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// heldBack is well below a receive window. With less unread, a peer is silent by choice.
const heldBack = 16 << 10

// waiter is a connection in a drain's queue.
type waiter struct {
	net.Conn
	since  time.Time
	unread int // bytes at that time, up to heldBack
}

func newWaiter(c net.Conn) waiter { return waiter{c, time.Now(), unread(c)} }

// outstayed reports whether a TCP peer has been silent for all of patience while it
// waited, and is still there. Not for TLS, whose peers wait for the handshake.
func (w waiter) outstayed(now time.Time) bool {
	c, tcp := w.Conn.(*net.TCPConn)
	return tcp && now.Sub(w.since) >= patience && w.unread < heldBack && unread(c) == w.unread && !hasEvent(c, hangup)
}

// unread takes nothing from the connection.
func unread(c net.Conn) (n int) {
	withDescriptor(c.(syscall.Conn), func(fd int) {
		n, _, _ = unix.Recvfrom(fd, make([]byte, heldBack), unix.MSG_PEEK|unix.MSG_DONTWAIT)
	})
	return max(n, 0)
}
