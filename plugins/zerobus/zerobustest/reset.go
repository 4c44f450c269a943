package zerobustest

import (
	"errors"
	"net"

	"google.golang.org/grpc/peer"
)

// Reset cuts the TCP connection, without trailers.
func Reset(s *Stream) error {
	client, _ := peer.FromContext(s.call.Context())
	conn := client.Addr.(handle).conn
	return errors.Join(conn.SetLinger(0), conn.Close(), net.ErrClosed)
}

// resettable hands a connection to its handlers inside its address, the only part
// of it that gRPC passes on.
type resettable struct{ net.Listener }

type handle struct {
	net.Addr
	conn *net.TCPConn
}

type handleConn struct{ *net.TCPConn }

func (c handleConn) RemoteAddr() net.Addr { return handle{c.TCPConn.RemoteAddr(), c.TCPConn} }

func (l resettable) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return handleConn{conn.(*net.TCPConn)}, nil
}
