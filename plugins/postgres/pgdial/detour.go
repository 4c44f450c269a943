package pgdial

import (
	"context"
	"errors"
	"net"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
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
	var first atomic.Pointer[string]
	conn, err := pgx.ConnectConfig(ctx, beforeDial(cfg, func(address string) error {
		first.CompareAndSwap(nil, &address)
		return nil
	}))
	if err != nil {
		return nil, err
	}
	found := new(conn.PgConn().Conn().RemoteAddr().String())
	if *found == *first.Load() {
		found = nil
	}
	d.address.Store(found)
	return conn, nil
}

// onlyAt leaves it to the driver to resolve the names, so an address that none has any more is not dialled.
func onlyAt(known string, cfg *pgx.ConnConfig) *pgx.ConnConfig {
	return beforeDial(cfg, func(address string) error {
		if address != known {
			return errPassedOver
		}
		return nil
	})
}

func beforeDial(cfg *pgx.ConnConfig, check func(address string) error) *pgx.ConnConfig {
	out := cfg.Copy()
	out.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if err := check(address); err != nil {
			return nil, err
		}
		return cfg.DialFunc(ctx, network, address)
	}
	return out
}
