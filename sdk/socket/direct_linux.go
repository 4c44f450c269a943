package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// directConn leaves waiting, deadlines and closing to package net.
type directConn struct {
	net.Conn
	raw     syscall.RawConn
	network string
}

func direct(conn net.Conn) net.Conn {
	network := streamNetwork(conn)
	if network == "" {
		return conn
	}
	raw, err := conn.(syscall.Conn).SyscallConn()
	if err != nil {
		return conn
	}
	return &directConn{conn, raw, network}
}

// streamNetwork is empty for anything but the bare socket of a byte stream.
func streamNetwork(conn net.Conn) string {
	switch conn.(type) {
	case *net.TCPConn:
		return "tcp"
	case *net.UnixConn:
		if addr := conn.LocalAddr(); addr != nil && addr.Network() == "unix" {
			return "unix"
		}
	}
	return ""
}

func (c *directConn) Read(p []byte) (n int, err error) {
	if len(p) == 0 {
		return c.Conn.Read(p)
	}
	var errno syscall.Errno
	err = c.raw.Read(func(fd uintptr) (done bool) {
		n, errno = call(syscall.SYS_READ, fd, p)
		return errno != syscall.EAGAIN
	})
	if err = c.failure("read", err, errno); err == nil && n == 0 {
		return 0, io.EOF
	}
	return n, err
}

func (c *directConn) Write(p []byte) (n int, err error) {
	var errno syscall.Errno
	err = c.raw.Write(func(fd uintptr) (done bool) {
		for errno = 0; n < len(p) && errno == 0; {
			var written int
			written, errno = call(syscall.SYS_WRITE, fd, p[n:])
			n += written
		}
		return errno != syscall.EAGAIN
	})
	return n, c.failure("write", err, errno)
}

// failure is the error that package net would return.
func (c *directConn) failure(op string, waiting error, errno syscall.Errno) error {
	cause := errors.Unwrap(waiting) // it calls the operation "raw-read" or "raw-write"
	switch {
	case waiting == nil && errno == 0:
		return nil
	case waiting == nil:
		cause = os.NewSyscallError(op, errno)
	}
	return &net.OpError{Op: op, Net: c.network, Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
}
