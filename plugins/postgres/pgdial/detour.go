package pgdial

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// detour remembers the address that took the last connection, if that was not the DSN's first.
// After a failover the first may be silent for days, and would cost each connection a timeout.
type detour struct{ address atomic.Pointer[string] }

var errPassedOver = errors.New("not tried, since another address took the last connection")

// connect tries the remembered address, and then all of them in order.
func (d *detour) connect(ctx context.Context, cfg *pgx.ConnConfig) (*pgx.Conn, error) {
	known := d.address.Load()
	if known == nil {
		return d.search(ctx, cfg)
	}
	conn, err := pgx.ConnectConfig(ctx, onlyAt(*known, cfg))
	if err == nil || errors.Is(ctx.Err(), context.Canceled) {
		return conn, err
	}
	if !isFull(err) {
		d.address.CompareAndSwap(known, nil)
	}
	if conn, again := d.search(ctx, cfg); again == nil || ctx.Err() == nil {
		return conn, again
	}
	return nil, err // a search that was cut short says less
}

func (d *detour) search(ctx context.Context, cfg *pgx.ConnConfig) (*pgx.Conn, error) {
	var log dialLog
	conn, err := pgx.ConnectConfig(ctx, log.keptBy(cfg))
	if err != nil {
		return nil, err
	}
	found := log.addressOf(conn)
	if found == *log.first.Load() {
		d.address.Store(nil)
	} else if d.address.Swap(&found) == nil && !oneHost(cfg) {
		slog.Info("connected to another of the DSN's hosts", "address", found)
	}
	return conn, nil
}

// oneHost reports whether all addresses are those of one host, as localhost's two are.
func oneHost(cfg *pgx.ConnConfig) bool {
	return !slices.ContainsFunc(cfg.Fallbacks, func(f *pgconn.FallbackConfig) bool { return f.Host != cfg.Host || f.Port != cfg.Port })
}

// dialLog notes what the driver dials. A socket's peer may go by another path than that.
type dialLog struct {
	first  atomic.Pointer[string]
	byPeer sync.Map
}

func (l *dialLog) keptBy(cfg *pgx.ConnConfig) *pgx.ConnConfig {
	out := cfg.Copy()
	out.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		l.first.CompareAndSwap(nil, &address)
		conn, err := cfg.DialFunc(ctx, network, address)
		if err == nil {
			l.byPeer.Store(conn.RemoteAddr().String(), address)
		}
		return conn, err
	}
	return out
}

func (l *dialLog) addressOf(conn *pgx.Conn) string {
	address, _ := l.byPeer.Load(conn.PgConn().Conn().RemoteAddr().String())
	return address.(string)
}

// onlyAt leaves it to the driver to resolve the names, so an address that none has any more is not dialled.
func onlyAt(known string, cfg *pgx.ConnConfig) *pgx.ConnConfig {
	out := cfg.Copy()
	out.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address != known {
			return nil, errPassedOver
		}
		return cfg.DialFunc(ctx, network, address)
	}
	return out
}
