package registry

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

func TestMutualTLS(t *testing.T) {
	var fake schemaregistry.Fake
	fake.Register("s", schemaregistry.Schema{Text: `"int"`})
	server := httptest.NewUnstartedServer(&fake)
	// With TLS 1.3 the server's refusal races with the request.
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert, MaxVersion: tls.VersionTLS12}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	der, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	cert, key := pemFile(t, "CERTIFICATE", server.Certificate().Raw), pemFile(t, "PRIVATE KEY", der)
	for r, want := range map[spec.Registry]error{
		{CAFile: cert, CertFile: cert, KeyFile: key}: nil,
		{CAFile: cert}:                 ErrRejected,
		{CertFile: cert, KeyFile: key}: ErrRejected,
		{CAFile: cert, CertFile: cert, KeyFile: key + "old"}: os.ErrNotExist,
	} {
		r.URL = server.URL
		if _, err := ask(t, r, nil); !errors.Is(err, want) {
			t.Errorf("%+v: %v", r, err)
		}
	}
}

func TestAuthoritiesAreRenewedWithoutARestart(t *testing.T) {
	var fake schemaregistry.Fake
	fake.Register("s", schemaregistry.Schema{Text: `"int"`})
	server := httptest.NewUnstartedServer(&fake)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	other := otherAuthority(t)
	file := pemFile(t, "CERTIFICATE", other)
	c, err := New(spec.Registry{URL: server.URL, CAFile: file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		trusted []byte
		want    error
	}{{other, ErrRejected}, {server.Certificate().Raw, nil}, {nil, nil}, {other, ErrRejected}} {
		if err := os.Rename(pemFile(t, "CERTIFICATE", step.trusted), file); err != nil {
			t.Fatal(err)
		}
		if _, err := c.BySubject(t.Context(), "s", 0); !errors.Is(err, step.want) {
			t.Errorf("step %d: got %v, want %v", i, err, step.want)
		}
	}
}

func otherAuthority(t *testing.T) []byte {
	key, cert := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), &x509.Certificate{IsCA: true, BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, cert, cert, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func pemFile(t *testing.T, kind string, der []byte) string {
	path := filepath.Join(t.TempDir(), "file.pem")
	if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
