package wire

import (
	"context"
	"crypto/tls"
	"net"

	"google.golang.org/grpc/credentials"
)

// Credentials secure either end of a plugin's connection. The configuration is fetched
// at the handshake, because go-plugin completes it only when the plugin has started.
func Credentials(config func() *tls.Config) credentials.TransportCredentials {
	return corkedTLS{credentials.NewTLS(&tls.Config{}), config}
}

// corkedTLS is TLS over a corkedConn.
type corkedTLS struct {
	credentials.TransportCredentials // answers what does not depend on config
	config                           func() *tls.Config
}

func (c corkedTLS) ClientHandshake(ctx context.Context, _ string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	config, under := c.config(), newCorkedConn(raw)
	conn, info, err := credentials.NewTLS(config).ClientHandshake(ctx, config.ServerName, under)
	if err != nil {
		return nil, nil, err
	}
	return &corkingConn{conn, under}, info, nil
}

func (c corkedTLS) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	under := newCorkedConn(raw)
	conn, info, err := credentials.NewTLS(c.config()).ServerHandshake(under)
	if err != nil {
		return nil, nil, err
	}
	return &corkingConn{conn, under}, info, nil
}

func (c corkedTLS) Clone() credentials.TransportCredentials { return c }
