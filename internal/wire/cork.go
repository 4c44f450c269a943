package wire

import (
	"net"
	"sync"

	"github.com/twg-io/twg/sdk/socket"
)

// socketBuffer, which Linux doubles, lets the kernel take a whole frame before the other
// side has to run. What waits in a larger one has left the cache by the time it is read.
const socketBuffer = 1 << 20

// corkingConn is a TLS connection that turns each Write into a single underlying write.
// By itself TLS writes each 16 KiB record, and would wake the other side 64 times for a
// 1 MiB frame.
type corkingConn struct {
	net.Conn
	under *corkedConn
}

func (c *corkingConn) Write(p []byte) (int, error) {
	c.under.cork()
	n, err := c.Conn.Write(p)
	if e := c.under.uncork(); err == nil && e != nil {
		return 0, e
	}
	return n, err
}

// corkedConn buffers writes while it is corked.
type corkedConn struct {
	net.Conn
	mu     sync.Mutex
	corked bool
	kept   []byte
}

func newCorkedConn(raw net.Conn) *corkedConn {
	if unix, ok := raw.(*net.UnixConn); ok {
		_ = unix.SetWriteBuffer(socketBuffer) // another size is only slower
	}
	return &corkedConn{Conn: socket.Direct(raw)}
}

func (c *corkedConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.corked {
		return c.Conn.Write(p)
	}
	c.kept = append(c.kept, p...)
	return len(p), nil
}

func (c *corkedConn) cork() {
	c.mu.Lock()
	c.corked = true
	c.mu.Unlock()
}

func (c *corkedConn) uncork() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, err := c.Conn.Write(c.kept)
	c.corked, c.kept = false, c.kept[:0]
	return err
}
