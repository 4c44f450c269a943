package socket

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/nettest"
)

// pair returns the dialing and the accepting end of a connection on this machine.
func pair(network string) (near, far net.Conn, _ error) {
	l, err := nettest.NewLocalListener(network)
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	if near, err = net.Dial(network, l.Addr().String()); err != nil {
		return nil, nil, err
	}
	far, err = l.Accept()
	return near, far, err
}

func TestDirectIsAConn(t *testing.T) {
	for _, network := range []string{"tcp", "unix"} {
		t.Run(network, func(t *testing.T) {
			t.Parallel()
			nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
				near, far, err := pair(network)
				return Direct(near), Direct(far), func() { near.Close(); far.Close() }, err
			})
		})
	}
}

// Drivers tell a timeout from a lost connection by these, and users read their text.
func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	reset := func(_, far net.Conn) error { return errors.Join(far.(*net.TCPConn).SetLinger(0), far.Close()) }
	for name, c := range map[string]struct {
		cause       func(near, far net.Conn) error
		read, write error
	}{
		"timeout": {func(near, _ net.Conn) error { return near.SetDeadline(time.Unix(1, 0)) }, os.ErrDeadlineExceeded, os.ErrDeadlineExceeded},
		"closed":  {func(near, _ net.Conn) error { return near.Close() }, net.ErrClosed, net.ErrClosed},
		"reset":   {reset, syscall.ECONNRESET, syscall.EPIPE},
		"ended":   {func(_, far net.Conn) error { return far.Close() }, io.EOF, nil},
	} {
		near, far, err := pair("tcp")
		if err != nil || c.cause(near, far) != nil {
			t.Fatal(name, err)
		}
		_, err = Direct(near).Read(make([]byte, 1))
		checkError(t, near, "read", err, c.read)
		_, err = Direct(near).Write([]byte("x"))
		checkError(t, near, "write", err, c.write)
		near.Close()
		far.Close()
	}
}

func checkError(t *testing.T, conn net.Conn, op string, got, cause error) {
	t.Helper()
	want := cause
	if _, isErrno := cause.(syscall.Errno); isErrno {
		want = os.NewSyscallError(op, cause)
	}
	if cause != nil && cause != io.EOF {
		want = &net.OpError{Op: op, Net: "tcp", Source: conn.LocalAddr(), Addr: conn.RemoteAddr(), Err: want}
	}
	if !errors.Is(got, cause) || got != nil && got.Error() != want.Error() {
		t.Errorf("%s: %v, want %v", op, got, want)
	}
}

func TestOtherConnectionsStayAsTheyAre(t *testing.T) {
	pipe, _ := net.Pipe()
	datagrams, err := nettest.NewLocalPacketListener("unixgram")
	if err != nil {
		t.Fatal(err)
	}
	defer os.Remove(datagrams.LocalAddr().String())
	defer datagrams.Close()
	for _, conn := range []net.Conn{pipe, datagrams.(net.Conn)} {
		if got, err := Dialing(func(context.Context, string, string) (net.Conn, error) { return conn, nil })(t.Context(), "", ""); got != conn || err != nil {
			t.Errorf("%T became %T (%v)", conn, got, err)
		}
	}
}
