package dial

import (
	"net"
	"sync"
	"time"
)

// patientConn renews its read deadline whenever bytes arrive. The client allows a whole response ten
// seconds, so over a slow link it would drop each full fetch, and ask for the same again.
type patientConn struct {
	net.Conn
	mu       sync.Mutex
	patience time.Duration // not positive without a deadline, or with one that is to interrupt a read
}

func (c *patientConn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.patience = time.Until(t)
	return c.Conn.SetReadDeadline(t)
}

func (c *patientConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.renew()
	}
	return n, err
}

func (c *patientConn) renew() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.patience > 0 {
		_ = c.Conn.SetReadDeadline(time.Now().Add(c.patience)) // fails only once it is closed
	}
}
