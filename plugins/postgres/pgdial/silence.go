package pgdial

import (
	"context"
	"crypto/tls"
	"net"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// countedConn counts the reads and writes that have begun and ended.
type countedConn struct {
	net.Conn
	begun, ended atomic.Uint64
}

func counting(dial pgconn.DialFunc) pgconn.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &countedConn{Conn: conn}, nil
	}
}

func socketOf(conn *pgconn.PgConn) *countedConn {
	if secure, ok := conn.Conn().(*tls.Conn); ok {
		return secure.NetConn().(*countedConn)
	}
	return conn.Conn().(*countedConn)
}

func (c *countedConn) Read(p []byte) (int, error) {
	c.begun.Add(1)
	defer c.ended.Add(1)
	return c.Conn.Read(p)
}

func (c *countedConn) Write(p []byte) (int, error) {
	c.begun.Add(1)
	defer c.ended.Add(1)
	return c.Conn.Write(p)
}

// silence measures how long both ends of a connection have waited for each other.
type silence struct {
	since    time.Time
	ended    uint64
	progress string
}

// look is for when the server's end was just seen waiting. On a slow link it mostly is, while
// buffers drain that we cannot see into, so its own progress counts too.
func (s *silence) look(c *countedConn, progress string) time.Duration {
	switch ended := c.ended.Load(); {
	case ended == c.begun.Load(), progress == "":
		*s = silence{}
		return 0
	case ended != s.ended, progress != s.progress:
		*s = silence{time.Now(), ended, progress}
	}
	return time.Since(s.since)
}

// progress changes with each statement and, from PostgreSQL 14, within a COPY. It is empty if the server does not tell.
func (p *process) progress(ctx context.Context, conn *pgx.Conn) (mark string) {
	copied := "null"
	if p.version >= 140000 {
		copied = "(select bytes_processed from pg_stat_progress_copy where pid = $1)"
	}
	if conn.QueryRow(ctx, "select concat(state_change, "+copied+") from pg_stat_activity where pid = $1", p.pid).Scan(&mark) != nil {
		return ""
	}
	return mark
}
