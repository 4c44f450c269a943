//go:build services

package pgdial

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/test/services/postgres"
)

// behind makes a dialer whose DSN names another host before the server.
func behind(t *testing.T, first string, s *postgres.Server) *Dialer {
	d, err := New(strings.Replace(s.DSN(""), s.Addr(), first+","+s.Addr(), 1), options)
	must(t, err)
	return d
}

func connectsTo(t *testing.T, d *Dialer, want *postgres.Server) {
	t.Helper()
	conn, err := d.Connect(t.Context())
	must(t, err)
	defer Discard(conn)
	if got := conn.PgConn().Conn().RemoteAddr().String(); got != want.Addr() {
		t.Fatalf("connected to %s, want %s", got, want.Addr())
	}
	if !strings.HasPrefix(d.TargetOf(conn), want.Addr()) {
		t.Errorf("messages name %s, want %s", d.TargetOf(conn), want.Addr())
	}
}

func TestFurtherConnectionsPassOverASilentHost(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer silent.Close()
	s := start(t, nil)
	d := behind(t, silent.Addr().String(), s)
	connectsTo(t, d.Within(time.Minute), s)

	d.opt.ConnectTimeout = time.Hour
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	conn, err := d.Extra(ctx, 0)
	must(t, err)
	Discard(conn)
}

func TestAHostIsKeptWhileItTakesWrites(t *testing.T) {
	t.Parallel()
	a, b := start(t, nil), start(t, nil)
	d := behind(t, a.Addr(), b)
	connectsTo(t, d, a)
	must(t, a.Stop(t.Context()))
	connectsTo(t, d, b)
	must(t, a.Start(t.Context()))
	connectsTo(t, d, b)

	admin, err := connect(t, b.DSN(""))
	must(t, err)
	_, err = admin.Exec(t.Context(), "alter role twg set default_transaction_read_only = on")
	must(t, err)
	connectsTo(t, d, a)
}

func TestAStandbyIsNotBlamedForASilentPrimary(t *testing.T) {
	d, err := New("postgres://a,b/d", Options{})
	must(t, err)
	if err := d.explain(errors.Join(context.DeadlineExceeded, pgconn.ErrReadOnlyConnection)); !strings.Contains(err.Error(), "nobody answers in time") {
		t.Error(err)
	}
}
