package serve

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"io"
	"os"
	"strings"

	"google.golang.org/grpc"

	"github.com/twg-io/twg/internal/wire"
)

// mutualTLS is the plugin's half of go-plugin's AutoMTLS. The library can do that itself,
// but then nothing can be put between TLS and the socket, as wire.Server.Credentials does.
type mutualTLS struct {
	config *tls.Config // nil unless the host has asked for it
}

// provide is go-plugin's TLSProvider, which it calls before it prints the handshake.
func (m *mutualTLS) provide() (*tls.Config, error) {
	host, hosts := os.Getenv(wire.HostCertificateKey), x509.NewCertPool()
	if host == "" {
		return nil, nil
	}
	if !hosts.AppendCertsFromPEM([]byte(host)) {
		return nil, errors.New(wire.HostCertificateKey + " holds no certificate")
	}
	own, err := wire.NewCertificate()
	if err != nil {
		return nil, err
	}
	m.config = &tls.Config{Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: hosts, MinVersion: tls.VersionTLS12}
	return m.config, announce(own.Certificate[0])
}

// options replace the credentials that go-plugin has made of the same configuration.
func (m *mutualTLS) options(server *wire.Server) []grpc.ServerOption {
	if m.config == nil {
		return nil
	}
	return []grpc.ServerOption{grpc.Creds(server.Credentials(m.config))}
}

// announce puts a certificate into the handshake, the next line of standard output.
// go-plugin leaves that field empty unless it has made the certificate itself.
func announce(certificate []byte) error {
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	go relay(os.Stdout, bufio.NewReader(r), certificate)
	os.Stdout = w
	return nil
}

// relay runs as long as the process has a use for the pipe.
func relay(to io.Writer, from *bufio.Reader, certificate []byte) {
	line, _ := from.ReadString('\n')
	line = strings.Replace(line, "|grpc|", "|grpc|"+base64.RawStdEncoding.EncodeToString(certificate), 1)
	io.WriteString(to, line)
	_, _ = from.WriteTo(to) // a host that does not read is noticed elsewhere
}
