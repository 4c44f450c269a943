package serve

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"

	"golang.org/x/net/nettest"

	"github.com/twg-io/twg/internal/wire"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// started plays go-plugin's part for a host, and returns the handshake that it reads.
func started(t *testing.T, host tls.Certificate) (*mutualTLS, []string) {
	t.Setenv(wire.HostCertificateKey, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: host.Certificate[0]})))
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func(stdout *os.File) { os.Stdout.Close(); os.Stdout = stdout }(os.Stdout)
	os.Stdout = w
	var m mutualTLS
	must(m.provide())
	fmt.Println("1|1|unix|/tmp/socket|grpc|")
	return &m, strings.Split(strings.TrimSpace(must(bufio.NewReader(r).ReadString('\n'))), "|")
}

func TestOnlyTheHostIsServed(t *testing.T) {
	host := must(wire.NewCertificate())
	m, handshake := started(t, host)
	plugin := x509.NewCertPool()
	plugin.AddCert(must(x509.ParseCertificate(must(base64.RawStdEncoding.DecodeString(handshake[len(handshake)-1])))))
	for name, shown := range map[string][]tls.Certificate{"host": {host}, "stranger": {must(wire.NewCertificate())}, "nobody": nil} {
		l := must(nettest.NewLocalListener("unix"))
		client := tls.Client(must(net.Dial("unix", l.Addr().String())), &tls.Config{ServerName: "localhost", RootCAs: plugin, Certificates: shown, NextProtos: []string{"h2"}})
		go func() { _, _ = io.Copy(io.Discard, client) }()
		_, _, err := wire.NewServer(nil, wire.Options{}).Credentials(m.config).ServerHandshake(must(l.Accept()))
		if (err == nil) != (name == "host") {
			t.Errorf("%s: %v", name, err)
		}
		client.Close()
		l.Close()
	}
}

func TestTLSIsUsedIfAndOnlyIfTheHostAsks(t *testing.T) {
	for value, fails := range map[string]bool{"": false, "no PEM": true} {
		t.Setenv(wire.HostCertificateKey, value)
		var m mutualTLS
		if config, err := m.provide(); config != nil || m.options(nil) != nil || (err != nil) != fails {
			t.Errorf("%q: %v, %v", value, config, err)
		}
	}
}
