package plugins

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"log/slog"
	"net"
	"os/exec"
	"slices"
	"sync"

	"github.com/hashicorp/go-hclog"
	goplugin "github.com/hashicorp/go-plugin"
	"github.com/hashicorp/go-plugin/runner"
	"google.golang.org/grpc"

	"github.com/twg-io/twg/internal/wire"
)

func (p *Process) config(prog *program, sockets string, own tls.Certificate, opt Options) *goplugin.ClientConfig {
	cfg := &goplugin.ClientConfig{
		HandshakeConfig: goplugin.HandshakeConfig{ProtocolVersion: wire.ProtocolVersion, MagicCookieKey: wire.CookieKey, MagicCookieValue: wire.CookieValue},
		Plugins:         goplugin.PluginSet{wire.Service: dispense{}},
		RunnerFunc: func(_ hclog.Logger, cmd *exec.Cmd, _ string) (runner.Runner, error) {
			cmd.Path, cmd.Args, cmd.Err = prog.path, []string{p.file.Path}, nil
			cmd.Env = slices.Concat(environment(p.file.Name), cmd.Env, []string{certificateVariable(own)})
			c := newChild(cmd)
			p.child.Store(c)
			return c, nil
		},
		AllowedProtocols: []goplugin.Protocol{goplugin.ProtocolGRPC},
		UnixSocketConfig: &goplugin.UnixSocketConfig{TempDir: sockets},
		TLSConfig:        &tls.Config{Certificates: []tls.Certificate{own}, ServerName: "localhost", MinVersion: tls.VersionTLS12},
		SkipHostEnv:      true,
		StartTimeout:     opt.startTimeout(),
		Logger:           newHclog(opt.logger(), &p.waits),
		Stderr:           p.tail,
		SyncStdout:       p.tail,
		SyncStderr:       p.tail,
	}
	p.tls = wire.NewHostTLS(func() *tls.Config { return cfg.TLSConfig })
	cfg.GRPCDialOptions = append(wire.DialOptions(), grpc.WithTransportCredentials(p.tls), grpc.WithUnaryInterceptor(p.terminateInstead))
	return cfg
}

// certificateVariable asks the plugin for go-plugin's AutoMTLS. The library completes that
// by trusting the certificate in the handshake, whoever has made the host's.
func certificateVariable(own tls.Certificate) string {
	return wire.HostCertificateKey + "=" + string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: own.Certificate[0]}))
}

// connect starts the process and asks what it is.
func (p *Process) connect(ctx context.Context, opt Options) (*wire.Client, error) {
	socket, err := p.client.Start()
	if err != nil {
		return nil, err
	}
	conn, err := p.dial()
	if err != nil {
		return nil, err
	}
	return wire.Dial(ctx, conn, wire.Options{PingInterval: opt.PingInterval, DialBypass: p.bypassDialer(socket, opt.logger()), Warn: p.warn})
}

// bypassDialer reports the first failure, which otherwise shows only as higher CPU use.
func (p *Process) bypassDialer(socket net.Addr, log *slog.Logger) func(context.Context) (net.Conn, error) {
	var once sync.Once
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := p.tls.DialBypass(ctx, socket)
		if err != nil && !errors.Is(ctx.Err(), context.Canceled) && running(p) {
			once.Do(func() {
				log.Warn("no second connection to a plugin; its records take a slower way", "plugin", p.file.Name, "error", err)
			})
		}
		return conn, err
	}
}

func (p *Process) dial() (*grpc.ClientConn, error) {
	proto, err := p.client.Client()
	if err != nil {
		return nil, err
	}
	conn, err := proto.Dispense(wire.Service)
	if err != nil {
		return nil, err
	}
	return conn.(*grpc.ClientConn), nil
}

// dispense hands out the plain gRPC connection.
type dispense struct {
	goplugin.NetRPCUnsupportedPlugin
}

func (dispense) GRPCServer(*goplugin.GRPCBroker, *grpc.Server) error {
	return errors.New("the host serves nothing")
}

func (dispense) GRPCClient(_ context.Context, _ *goplugin.GRPCBroker, conn *grpc.ClientConn) (any, error) {
	return conn, nil
}
