package source

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type identity struct{ cert, key string }

func newIdentity(t *testing.T) (id identity) {
	id.cert, id.key = certificate(t)
	return id
}

func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// connectAs uses TLS 1.2, in which the handshake tells whether the peer is accepted.
func connectAs(t *testing.T, address string, peer, server identity) (*client, error) {
	t.Helper()
	pair, err := tls.X509KeyPair([]byte(peer.cert), []byte(peer.key))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(server.cert))
	c := tls.Client(dial(t, "tcp", address), &tls.Config{RootCAs: roots, ServerName: "127.0.0.1", Certificates: []tls.Certificate{pair}, MaxVersion: tls.VersionTLS12})
	return &client{Conn: c, t: t}, c.Handshake()
}

func TestCertificatesAreRenewedWithoutARestart(t *testing.T) {
	server, nextServer, peer, nextPeer := newIdentity(t), newIdentity(t), newIdentity(t), newIdentity(t)
	dir, address := t.TempDir(), freeAddress(t)
	cert, key, ca := writeFile(t, dir+"/cert", server.cert), writeFile(t, dir+"/key", server.key), writeFile(t, dir+"/ca", peer.cert)
	h := newHost(t).open(`"listen":%q,"tls":{"cert_file":%q,"key_file":%q,"client_ca_file":%q}`, address, cert, key, ca)
	var sent []string
	for _, step := range []struct {
		name, path, text         string
		shown, accepted, refused identity
	}{
		{"unchanged", cert, server.cert, server, peer, nextPeer},
		{"certificate without its key", cert, nextServer.cert, server, peer, nextPeer},
		{"emptied authorities", ca, "", server, peer, nextPeer},
		{"new authorities beside a broken pair", ca, nextPeer.cert, server, nextPeer, peer},
		{"new key", key, nextServer.key, nextServer, nextPeer, peer},
	} {
		writeFile(t, step.path, step.text)
		c, err := connectAs(t, address, step.accepted, step.shown)
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		c.send(step.name + "\n")
		sent = append(sent, step.name)
		h.await(sent...)
		if _, err := connectAs(t, address, step.refused, step.shown); err == nil {
			t.Errorf("%s: a stranger is accepted", step.name)
		}
	}
	h.awaitLog("tls.cert_file and tls.key_file are no pair")
}

func TestAnExpiredCertificateIsWarnedOf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		id, warnings := newIdentity(t), 0
		config, err := serverConfig(&TLS{Cert: id.cert, Key: id.key}, func(string, ...any) { warnings++ })
		for want := 0; err == nil && want < 2; want++ {
			if _, err = config.GetConfigForClient(nil); warnings != want {
				t.Errorf("%d warnings, want %d", warnings, want)
			}
			<-time.After(2 * time.Hour)
		}
		if err != nil {
			t.Error(err)
		}
	})
}

func TestUnusableFilesFailTheStart(t *testing.T) {
	id, dir := newIdentity(t), t.TempDir()
	empty := writeFile(t, filepath.Join(dir, "empty"), "")
	for want, set := range map[string]TLS{
		"tls.cert_file: open " + dir:   {CertFile: filepath.Join(dir, "absent"), Key: id.key},
		"is not a regular file":        {Cert: id.cert, KeyFile: dir},
		"are no pair":                  {Cert: id.cert, KeyFile: empty},
		"tls.client_ca_file: " + empty: {Cert: id.cert, Key: id.key, ClientCAFile: empty},
	} {
		if _, err := serverConfig(&set, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
