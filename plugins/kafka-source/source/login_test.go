package source

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
)

// writeCertificate stores a new client certificate and its key in one file.
func writeCertificate(t *testing.T, path string, expires time.Time) {
	cert, text := selfSignedUntil(t, expires)
	key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, path, text+string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
}

func writeFile(t *testing.T, path, text string) {
	if err := cmp.Or(os.WriteFile(path+".new", []byte(text), 0o600), os.Rename(path+".new", path)); err != nil {
		t.Fatal(err)
	}
}

func TestCertificatesAreReadAgain(t *testing.T) {
	t.Parallel()
	server, ca := selfSigned(t)
	b := newBroker(t, kfake.SeedTopics(1, "t"), kfake.TLS(&tls.Config{Certificates: []tls.Certificate{server}, ClientAuth: tls.RequireAnyClientCert}))
	caFile, pair := filepath.Join(t.TempDir(), "ca.pem"), filepath.Join(t.TempDir(), "client.pem")
	set := b.settings("g", "t")
	set.StartupTimeout, set.TLS = time.Hour, &login.TLS{CAFile: caFile, CertFile: pair, KeyFile: pair}
	_, another := selfSigned(t)
	writeFile(t, caFile, another)
	writeCertificate(t, pair, time.Now().Add(time.Hour))
	h := newHost(t).open(set)
	h.untilWaiting("unknown authority", "check the certificates")
	writeFile(t, caFile, ca)
	h.until("a run", func() bool { return len(h.ends) == 1 })

	writeCertificate(t, pair, time.Date(2020, 2, 3, 4, 5, 6, 0, time.UTC))
	b.ControlKey(int16(kmsg.Fetch), func(kmsg.Request) (kmsg.Response, error, bool) { return nil, errors.New("hang up"), true })
	h.untilWaiting("expired on 2020-02-03T04:05:06Z", pair, "retrying for")
	if err := failedStart(t, set).untilFailure(sdk.KindRetryable, "expired on 2020-02-03"); strings.Contains(err.Error(), "addresses") {
		t.Errorf("%q blames the addresses", err)
	}
	writeFile(t, pair, "-----BEGIN ENCRYPTED PRIVATE KEY-----") // only a start halts at once
	h.untilWaiting("an encrypted key", "retrying for")
	writeCertificate(t, pair, time.Now().Add(time.Hour))
	h.untilCalm()
}

func TestAKeystoreIsRefusedAtOnce(t *testing.T) {
	t.Parallel()
	set := newBroker(t).settings("g", "t")
	set.StartupTimeout, set.TLS = time.Hour, &login.TLS{CAFile: filepath.Join(t.TempDir(), "trust.jks")}
	writeFile(t, set.TLS.CAFile, "\xfe\xed\xfe\xed")
	_ = newHost(t).open(set).untilFailure(sdk.KindFatal, "tls.ca_file", "keytool")
}
