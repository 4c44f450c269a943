package plugins

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/twg-io/twg/internal/wire"
)

// systemRoot is a certificate with its key. A process reads the system's roots only once.
var systemRoot = sync.OnceValue(func() []byte {
	c := must(wire.NewCertificate())
	return append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Certificate[0]}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(c.PrivateKey))})...)
})

// As with go-plugin's AutoMTLS, the system's roots count only if the handshake names no certificate.
func TestTheHostTrustsWhatTheHandshakeNames(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("SSL_CERT_FILE", filepath.Join(dir, "roots"))
	if err := os.WriteFile(os.Getenv("SSL_CERT_FILE"), systemRoot(), 0o600); err != nil {
		t.Fatal(err)
	}
	launch(t, install(t, dir, "signed"), Options{})
	for name, want := range map[string]string{"impostor": "unknown authority", "unnamed": "has no certificate"} {
		p, err := Launch(t.Context(), install(t, dir, name), Options{})
		if wantError(t, err, want); p != nil {
			p.Kill()
		}
	}
}
