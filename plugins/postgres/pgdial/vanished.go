package pgdial

import (
	"context"
	"net"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// A firewall may forget a connection and tell neither end. Both then give it up after a minute.

// endIfVanished is the server's part. Keepalives alone do not do: while an answer is unacknowledged,
// TCP sends none, and repeats the answer for a quarter of an hour.
const endIfVanished = `select set_config('tcp_keepalives_idle', '30', false), set_config('tcp_keepalives_interval', '10', false),
	set_config('tcp_keepalives_count', '3', false), set_config('tcp_user_timeout', '60000', false)`

// probing is our part. It sets no user timeout, which would also end a COPY that waits for a lock.
func probing(dial pgconn.DialFunc) pgconn.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if tcp, ok := conn.(*net.TCPConn); ok {
			_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 15 * time.Second, Count: 3}) // else Go's nine probes stay
		}
		return conn, err
	}
}
