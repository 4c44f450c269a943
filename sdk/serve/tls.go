package serve

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"errors"
	"io"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"

	"github.com/twg-io/twg/internal/wire"
)

// hostCertificateKey is the variable by which a host asks for AutoMTLS.
const hostCertificateKey = "PLUGIN_CLIENT_CERT"

// mutualTLS is the plugin's half of go-plugin's AutoMTLS. The library can do that itself,
// but then nothing can be put between TLS and the socket, as wire.Server.Credentials does.
type mutualTLS struct {
	config *tls.Config // nil unless the host has asked for it
}

// provide is go-plugin's TLSProvider, which it calls before it prints the handshake.
func (m *mutualTLS) provide() (*tls.Config, error) {
	host, hosts := os.Getenv(hostCertificateKey), x509.NewCertPool()
	if host == "" {
		return nil, nil
	}
	if !hosts.AppendCertsFromPEM([]byte(host)) {
		return nil, errors.New(hostCertificateKey + " holds no certificate")
	}
	own, err := newCertificate()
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

// newCertificate signs itself. The host trusts it because the handshake names it.
func newCertificate() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	own := &x509.Certificate{
		Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(30, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true, IsCA: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, own, own, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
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
