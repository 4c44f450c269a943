package wire

import (
	"context"
	"crypto/tls"
	"net"

	"google.golang.org/grpc/credentials"
)

// bypassProtocol is what a bypass names in the TLS handshake, where gRPC names "h2".
const bypassProtocol = "twg-bypass"

// HostTLS secures the host's end of the connections to one plugin.
type HostTLS struct {
	credentials.TransportCredentials // answers what does not depend on config
	config                           func() *tls.Config
	resumable                        tls.ClientSessionCache // since every Replay has a handshake
}

// NewHostTLS fetches the configuration at each handshake, because go-plugin completes
// it only when the plugin has started.
func NewHostTLS(config func() *tls.Config) *HostTLS {
	return &HostTLS{credentials.NewTLS(&tls.Config{}), config, tls.NewLRUClientSessionCache(1)}
}

// ClientHandshake secures gRPC's connection.
func (h *HostTLS) ClientHandshake(ctx context.Context, _ string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	config, under := h.config(), newCorkedConn(raw)
	conn, info, err := credentials.NewTLS(config).ClientHandshake(ctx, config.ServerName, under)
	if err != nil {
		return nil, nil, err
	}
	return &corkingConn{conn, under}, info, nil
}

// Clone implements credentials.TransportCredentials.
func (h *HostTLS) Clone() credentials.TransportCredentials { return h }

// DialBypass makes another connection to the plugin's socket.
func (h *HostTLS) DialBypass(ctx context.Context, to net.Addr) (net.Conn, error) {
	raw, err := new(net.Dialer).DialContext(ctx, to.Network(), to.String())
	if err != nil {
		return nil, err
	}
	under := newCorkedConn(raw)
	conn := tls.Client(under, h.bypassConfig())
	if err := conn.HandshakeContext(ctx); err != nil {
		raw.Close()
		return nil, err
	}
	return abruptConn{&corkingConn{conn, under}}, nil
}

// bypassConfig asks for TLS 1.2, which encrypts a payload where it lies. For 1.3,
// crypto/tls copies it first. The ciphers are those that 1.3 has too.
func (h *HostTLS) bypassConfig() *tls.Config {
	config := h.config().Clone()
	config.NextProtos, config.ClientSessionCache = []string{bypassProtocol}, h.resumable
	config.MaxVersion = tls.VersionTLS12
	config.CipherSuites = []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256}
	return config
}

// Credentials secure the plugin's end of the host's connections, and let s offer
// the feature "bypass". Call it before serving.
func (s *Server) Credentials(config *tls.Config) credentials.TransportCredentials {
	s.offersBypass = true
	config = config.Clone()
	config.NextProtos = []string{bypassProtocol} // gRPC adds its own
	return pluginTLS{credentials.NewTLS(config), s}
}

type pluginTLS struct {
	credentials.TransportCredentials
	server *Server
}

// ServerHandshake keeps a bypass from gRPC.
func (p pluginTLS) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	under := newCorkedConn(raw)
	conn, info, err := p.TransportCredentials.ServerHandshake(under)
	switch {
	case err != nil:
		return nil, nil, err
	case info.(credentials.TLSInfo).State.NegotiatedProtocol != bypassProtocol:
		return &corkingConn{conn, under}, info, nil
	}
	p.server.AcceptBypass(abruptConn{&corkingConn{conn, under}})
	return nil, nil, credentials.ErrConnDispatched
}

func (p pluginTLS) Clone() credentials.TransportCredentials { return p }

// abruptConn closes without TLS's farewell, which would wait behind a write that is
// stuck. Payloads have their lengths, so one that is cut short is noticed anyway.
type abruptConn struct{ *corkingConn }

func (c abruptConn) Close() error { return c.under.Close() }
