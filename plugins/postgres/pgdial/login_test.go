//go:build services

package pgdial

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// selfSigned returns a certificate and its key in one PEM file.
func selfSigned(t *testing.T, name string, until time.Time) []byte {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	c := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Unix(0, 0), NotAfter: until, IPAddresses: []net.IP{{127, 0, 0, 1}}}
	cert, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	must(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	return slices.Concat(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}))
}

// One dialer lives through the renewal of everything that a login reads.
func TestLoginFilesAreReadAgain(t *testing.T) {
	past, future := time.Date(2020, 2, 3, 4, 5, 6, 0, time.UTC), time.Now().Add(time.Hour)
	oldServer, newServer := selfSigned(t, "old server", past), selfSigned(t, "server", future)
	oldClient, newClient := selfSigned(t, "old client", past), selfSigned(t, "client", future)
	oldKey, _ := pem.Decode(oldClient)
	s := start(t, nil)
	admin, err := connect(t, s.DSN(""))
	must(t, err)
	_, err = admin.Exec(t.Context(), "set password_encryption = 'scram-sha-256'; create role anna login password 'new'")
	must(t, err)
	must(t, s.WriteFile("pg_hba.conf", []byte("host all twg all trust\nhostssl all anna all scram-sha-256 clientcert=verify-ca\n")))
	must(t, s.WriteFile("postgresql.auto.conf", []byte("ssl = on\nssl_key_file = 'server.crt'\nssl_ca_file = 'clients.crt'\n")))
	must(t, s.WriteFile("clients.crt", slices.Concat(oldClient, newClient)))

	dir := t.TempDir()
	put := func(name string, content []byte) string {
		must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
		return filepath.Join(dir, name)
	}
	serve := func(cert []byte) {
		must(t, s.WriteFile("server.crt", cert))
		must(t, s.Restart(t.Context()))
	}
	t.Setenv("PGSSLROOTCERT", put("ca", oldServer))
	t.Setenv("PGPASSFILE", put("pass", []byte("*:*:*:anna:old")))
	t.Setenv("PGSERVICEFILE", put("services", fmt.Appendf(nil, "[shop]\nuser=anna\nsslcert=%s\nsslkey=%[1]s\n", put("client", newClient))))
	d, err := New("postgres://"+s.Addr()+"/twg?service=shop&sslmode=verify-full", Options{ConnectTimeout: time.Minute})
	must(t, err)
	for _, step := range []struct {
		do   func()
		want string
	}{
		{func() { serve(oldServer) }, "is after 2020-02-03T04:05:06Z"},
		{func() { serve(newServer) }, "unknown authority"},
		{func() { put("ca", newServer); put("client", oldClient) }, "/client expired on 2020-02-03T04:05:06Z"},
		{func() { os.Remove(filepath.Join(dir, "client")) }, "/client: no such file"},
		{func() { put("client", slices.Concat(pem.EncodeToMemory(oldKey), newClient)) }, "/client does not match the key"},
		{func() { put("client", newClient) }, "/twg: failed to connect to `user=anna"}, // a wrong password needs no explaining
		{func() {}, "28P01"},
		{func() { put("pass", []byte("*:*:*:ben:new")) }, "/pass has no line for"},
		{func() { os.Remove(filepath.Join(dir, "pass")) }, "/pass: no such file"},
		{func() { t.Setenv("PGPASSFILE", ""); t.Setenv("HOME", dir) }, "no password was given"},
	} {
		step.do()
		if _, err := d.Connect(t.Context()); sdk.KindOf(err) != sdk.KindRetryable || !strings.Contains(err.Error(), step.want) {
			t.Fatalf("%v, want %q", err, step.want)
		}
	}
	t.Setenv("PGPASSFILE", put("pass", []byte("*:*:*:anna:new")))
	conn, err := d.Connect(t.Context())
	must(t, err)
	Discard(conn)
}

// The server normalizes a password before it derives SCRAM's keys, and the driver must do so alike.
func TestAPasswordNeedNotBeASCII(t *testing.T) {
	s := start(t, nil)
	must(t, s.WriteFile("pg_hba.conf", []byte("host all twg all trust\nhost all anna all scram-sha-256\n")))
	must(t, s.Restart(t.Context()))
	admin, err := connect(t, s.DSN(""))
	must(t, err)
	_, err = admin.Exec(t.Context(), "set password_encryption = 'scram-sha-256'; create role anna login")
	must(t, err)
	for _, password := range []string{"größe", "50m²", "5µg", "l´été", "ｐａｓｓ", "🔑"} {
		_, err = admin.Exec(t.Context(), "alter role anna password '"+password+"'")
		must(t, err)
		t.Setenv("PGPASSWORD", password)
		d, err := New("postgres://anna@"+s.Addr()+"/twg", Options{ConnectTimeout: time.Minute})
		must(t, err)
		if conn, err := d.Once(t.Context()); err != nil {
			t.Errorf("%s: %v", password, err)
		} else {
			Discard(conn)
		}
	}
}
