package wire

import (
	"context"
	"encoding/binary"
	"net"
	"sync"
	"time"
)

// unclaimedFor is how long a bypass waits for its stream. A host that gives up between
// connecting and opening leaves one behind.
const unclaimedFor = time.Minute

// bypasses are the connections that no stream has claimed yet.
type bypasses struct {
	mu      sync.Mutex
	last    uint64
	waiting map[uint64]net.Conn
}

// AcceptBypass takes over a connection that the host has made with Options.DialBypass.
func (s *Server) AcceptBypass(conn net.Conn) {
	number := s.bypasses.add(conn)
	time.AfterFunc(unclaimedFor, func() {
		if conn := s.bypasses.take(number); conn != nil {
			conn.Close()
		}
	})
	_ = binary.Write(conn, binary.LittleEndian, number) // if the host is not told, it claims nothing
}

func (b *bypasses) add(conn net.Conn) uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last++
	b.waiting[b.last] = conn
	return b.last
}

func (b *bypasses) take(number uint64) net.Conn {
	b.mu.Lock()
	defer b.mu.Unlock()
	conn := b.waiting[number]
	delete(b.waiting, number)
	return conn
}

// claim gives a stream the bypass that it names, if any.
func (b *bypasses) claim(stream context.Context, number uint64) (*bypass, error) {
	if number == 0 {
		return nil, nil
	}
	conn := b.take(number)
	if conn == nil {
		return nil, connectionGone("claim bypass", net.ErrClosed)
	}
	return newBypass(stream, conn), nil
}
