package plugins

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/internal/wire"
)

// foreign stands for a plugin in another language: it has twg.proto and gRPC's
// defaults, and nothing of go-plugin or the SDK.
type foreign struct {
	twgpb.UnimplementedPluginServer
	twgpb.UnimplementedSinkServer
	mistake string
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (f foreign) serve() {
	own, named := f.certificate()
	l := must(net.Listen("unix", filepath.Join(os.Getenv("PLUGIN_UNIX_SOCKET_DIR"), "s")))
	g := grpc.NewServer(f.security(own))
	twgpb.RegisterPluginServer(g, f)
	twgpb.RegisterSinkServer(g, f)
	fmt.Printf("1|1|unix|%s|grpc|%s\n", l.Addr(), base64.RawStdEncoding.EncodeToString(named))
	if f.mistake == "prints" {
		fmt.Println(strings.Repeat("x", 1<<20))
	}
	g.Serve(l)
}

// certificate returns what is served, and what the handshake names.
func (f foreign) certificate() (own tls.Certificate, named []byte) {
	own = must(wire.NewCertificate())
	switch f.mistake {
	case "impostor":
		return trusted(), own.Certificate[0]
	case "signed":
		return trusted(), nil
	case "unnamed":
		return own, nil
	}
	return own, own.Certificate[0]
}

func trusted() tls.Certificate {
	both := os.Getenv("SSL_CERT_FILE")
	return must(tls.LoadX509KeyPair(both, both))
}

// security knows no P-521, like BoringSSL.
func (f foreign) security(own tls.Certificate) grpc.ServerOption {
	if f.mistake == "plain" {
		return grpc.EmptyServerOption{}
	}
	hosts := x509.NewCertPool()
	hosts.AppendCertsFromPEM([]byte(os.Getenv("PLUGIN_CLIENT_CERT")))
	return grpc.Creds(credentials.NewTLS(&tls.Config{Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: hosts,
		VerifyConnection: func(s tls.ConnectionState) error {
			if s.PeerCertificates[0].PublicKey.(*ecdsa.PublicKey).Curve != elliptic.P256() {
				return errors.New("unknown curve")
			}
			return nil
		}}))
}

func (f foreign) Describe(context.Context, *twgpb.DescribeRequest) (*twgpb.DescribeResponse, error) {
	if f.mistake == "undeclared" {
		return &twgpb.DescribeResponse{Name: "foreign", Kind: twgpb.PluginKind_PLUGIN_KIND_SOURCE}, nil
	}
	return &twgpb.DescribeResponse{Name: "foreign", Kind: twgpb.PluginKind_PLUGIN_KIND_SINK}, nil
}

func (f foreign) Configure(context.Context, *twgpb.ConfigureRequest) (*twgpb.ConfigureResponse, error) {
	if f.mistake == "mute" {
		select {}
	}
	return &twgpb.ConfigureResponse{}, nil
}

// Run grants bytes and forgets the batches.
func (foreign) Run(s twgpb.Sink_RunServer) error {
	s.Send(&twgpb.SinkEvent{Msg: &twgpb.SinkEvent_Opened{Opened: &twgpb.Opened{}}})
	for {
		s.Send(&twgpb.SinkEvent{Msg: &twgpb.SinkEvent_Credit{Credit: &twgpb.Credit{Bytes: 1}}})
		if _, err := s.Recv(); err != nil {
			return err
		}
	}
}
