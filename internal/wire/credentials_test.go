package wire

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync/atomic"
	"testing"

	"golang.org/x/net/nettest"
	"google.golang.org/grpc"

	"github.com/twg-io/twg/sdk"
)

// secured is a plugin behind a real socket and TLS, as a process serves it.
type secured struct {
	server *Server
	socket net.Addr
	tls    *HostTLS
	// viaGRPC counts the bytes that the host has written to gRPC's connection.
	viaGRPC atomic.Int64
}

func serveSecured(t *testing.T, p sdk.Plugin, offers bool) *secured {
	l, err := nettest.NewLocalListener("unix")
	if err != nil {
		t.Fatal(err)
	}
	config := selfTrusting(t)
	s := &secured{server: NewServer(p, Options{}), socket: l.Addr(), tls: NewHostTLS(func() *tls.Config { return config })}
	g := grpc.NewServer(append(ServerOptions(), grpc.Creds(s.server.Credentials(config)))...)
	s.server.offersBypass = offers
	s.server.Register(g)
	go g.Serve(l)
	t.Cleanup(func() { g.Stop(); s.server.Wait() })
	return s
}

func (s *secured) dialBypass(ctx context.Context) (net.Conn, error) {
	return s.tls.DialBypass(ctx, s.socket)
}

func (s *secured) client(t *testing.T, opt Options) *Client {
	dial := grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) {
		conn, err := net.Dial("unix", s.socket.String())
		return meteredConn{conn, &s.viaGRPC}, err
	})
	conn, err := grpc.NewClient("passthrough:///plugin", append(DialOptions(), dial, grpc.WithTransportCredentials(s.tls))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	c, err := Dial(t.Context(), conn, opt)
	if err == nil {
		_, _, err = c.Configure(t.Context(), sdk.Settings{})
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

type meteredConn struct {
	net.Conn
	written *atomic.Int64
}

func (c meteredConn) Write(p []byte) (int, error) {
	c.written.Add(int64(len(p)))
	return c.Conn.Write(p)
}

func TestPayloadsBypassGRPCOnlyIfBothSidesCan(t *testing.T) {
	for _, can := range []struct{ host, plugin bool }{{true, true}, {true, false}, {false, true}} {
		sink, b := newStepSink(), numbered(t, 1, 3<<20)
		s, opt := serveSecured(t, sink, can.plugin), Options{}
		if can.host {
			opt.DialBypass = s.dialBypass
		}
		ses, _, _ := sessionFor(1)
		w, err := s.client(t, opt).Sink(sdk.Capabilities{}).Open(t.Context(), ses)
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Write(t.Context(), b); err != nil || !bytes.Equal(receive(t, sink.writes, "batch").Frame.Bytes(), b.Frame.Bytes()) {
			t.Errorf("%+v: the frame differs, or %v", can, err)
		}
		if n := s.viaGRPC.Load(); (n < 1<<20) != (can.host && can.plugin) {
			t.Errorf("%+v: %d bytes went through gRPC", can, n)
		}
		w.Close(ended())
	}
}

func TestLaterBypassesResumeTheFirstHandshake(t *testing.T) {
	s := serveSecured(t, newStepSink(), true)
	c := s.client(t, Options{DialBypass: s.dialBypass})
	for i := range 3 {
		conn, _, err := c.dialBypass(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if resumed := conn.(abruptConn).Conn.(*tls.Conn).ConnectionState().DidResume; resumed != (i > 0) {
			t.Errorf("bypass %d: resumed is %v", i, resumed)
		}
		conn.Close()
	}
}

func TestABypassHasAStrongCipherOrIsNotMade(t *testing.T) {
	for name, tt := range map[string]struct {
		plugin func(*tls.Config)
		made   bool
	}{
		"defaults": {func(*tls.Config) {}, true},
		"ChaCha20": {func(c *tls.Config) { c.CipherSuites = []uint16{tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256} }, true},
		"CBC":      {func(c *tls.Config) { c.CipherSuites = []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA} }, false},
		"TLS 1.1":  {func(c *tls.Config) { c.MinVersion, c.MaxVersion = tls.VersionTLS11, tls.VersionTLS11 }, false},
	} {
		config := selfTrusting(t)
		plugin := config.Clone()
		tt.plugin(plugin)
		near, far := net.Pipe()
		go func() { _ = tls.Server(far, plugin).Handshake(); far.Close() }()
		conn := tls.Client(near, NewHostTLS(func() *tls.Config { return config }).bypassConfig())
		err := conn.Handshake()
		if version := conn.ConnectionState().Version; (err == nil) != tt.made || tt.made && version != tls.VersionTLS12 {
			t.Errorf("%s: %s, %v", name, tls.VersionName(version), err)
		}
		near.Close()
	}
}

// With TLS's own Close, the write would run into a timeout instead.
func TestClosingABypassEndsAWriteThatIsStuck(t *testing.T) {
	s := serveSecured(t, newStepSink(), true)
	conn, number, err := s.client(t, Options{DialBypass: s.dialBypass}).dialBypass(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	far, wrote := s.server.bypasses.take(number), make(chan error)
	defer far.Close()
	go func() { _, err := conn.Write(make([]byte, 8*socketBuffer)); wrote <- err }()
	if _, err := far.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	conn.Close()
	if err := receive(t, wrote, "end of the write"); !errors.Is(err, net.ErrClosed) {
		t.Errorf("write: %v", err)
	}
}

func TestAStrangerGetsNoBypass(t *testing.T) {
	s := serveSecured(t, newStepSink(), true)
	for name, shown := range map[string][]tls.Certificate{"stranger": selfTrusting(t).Certificates, "nobody": nil} {
		config := s.tls.config().Clone()
		config.Certificates = shown
		other := &secured{socket: s.socket, tls: NewHostTLS(func() *tls.Config { return config })}
		c := &Client{opt: Options{DialBypass: other.dialBypass}}
		if _, number, err := c.dialBypass(t.Context()); err == nil {
			t.Errorf("%s got the number %d", name, number)
		}
	}
}

func TestNoBypassIsMadeToAStranger(t *testing.T) {
	s := serveSecured(t, newStepSink(), true)
	s.tls = NewHostTLS(func() *tls.Config { return selfTrusting(t) })
	if _, err := s.dialBypass(t.Context()); !errors.As(err, new(*tls.CertificateVerificationError)) {
		t.Errorf("got %v", err)
	}
}
