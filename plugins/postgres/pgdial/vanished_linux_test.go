//go:build services

package pgdial

import (
	"net"
	"testing"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"
)

func TestBothEndsGiveUpAVanishedPeerWithinAMinute(t *testing.T) {
	t.Parallel()
	d, err := New(start(t, nil).DSN(""), options)
	must(t, err)
	session, err := d.Connect(t.Context())
	must(t, err)
	defer Discard(session)
	w := &watcher{dial: d, process: session.PgConn().CustomData()[backendKey].(*process)}
	defer w.disconnect()
	_, _ = w.ask(t.Context())
	for name, conn := range map[string]*pgx.Conn{"session": session, "watcher": w.conn} {
		if got := [...]int{serverWaits(t, conn), weWait(t, conn)}; got != [...]int{60, 60} {
			t.Errorf("%s: the server and twg wait %v seconds", name, got)
		}
	}
}

// serverWaits is the longer of its waits with and without an answer under way. Zero stands for TCP's own.
func serverWaits(t *testing.T, conn *pgx.Conn) (seconds int) {
	must(t, conn.QueryRow(t.Context(), `select greatest(coalesce(nullif(current_setting('tcp_user_timeout')::int / 1000, 0), 900),
		current_setting('tcp_keepalives_idle')::int + current_setting('tcp_keepalives_interval')::int * current_setting('tcp_keepalives_count')::int)`).Scan(&seconds))
	return seconds
}

func weWait(t *testing.T, conn *pgx.Conn) int {
	fd := descriptor(t, conn.PgConn().Conn().LocalAddr().(*net.TCPAddr))
	option := func(name int) int {
		value, err := unix.GetsockoptInt(fd, unix.IPPROTO_TCP, name)
		must(t, err)
		return value
	}
	return option(unix.TCP_KEEPIDLE) + option(unix.TCP_KEEPINTVL)*option(unix.TCP_KEEPCNT)
}

// descriptor finds a socket that its wrappers hide.
func descriptor(t *testing.T, local *net.TCPAddr) int {
	for fd := range 4096 {
		name, _ := unix.Getsockname(fd)
		if in, ok := name.(*unix.SockaddrInet4); ok && in.Port == local.Port {
			return fd
		}
	}
	t.Fatal("no socket at", local)
	return -1
}
