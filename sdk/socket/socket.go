// Package socket makes a busy connection cheaper to read and write.
//
// Package net announces each system call to the Go scheduler, in case it blocks. In a
// process that was idle this wakes the runtime's monitor thread, which then polls every
// 20 µs and hands the caller's work to other threads. A stage of a pipeline is idle
// hundreds of times a second, and its sockets never block, so this package announces
// only the first call after a pause. Long work is then preempted up to 50 ms later.
package socket

import (
	"context"
	"net"
)

// DialFunc opens a connection, as net.Dialer.DialContext does.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialing returns dial with Direct applied to its connections.
func Dialing(dial DialFunc) DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return Direct(conn), nil
	}
}

// Direct returns a connection that calls the kernel directly. It has only the methods of
// net.Conn, so set socket options first. Direct returns conn itself unless that is a TCP
// or Unix stream socket on Linux, so put it below TLS.
func Direct(conn net.Conn) net.Conn { return direct(conn) }
