//go:build services

package pgdial

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Anybody can get a certificate that the system trusts, so only its name tells the server.
func TestTheSystemsAuthoritiesVouchOnlyForTheNamedHost(t *testing.T) {
	ca := os.Getenv("SSL_CERT_FILE")
	if os.Getenv(ownRoots) == "" {
		againTrusting(t, selfSigned(t, "server", time.Now().Add(time.Hour)))
		return
	}
	own, err := os.ReadFile(ca)
	must(t, err)
	s := start(t, nil)
	must(t, s.WriteFile("server.crt", own))
	must(t, s.WriteFile("postgresql.auto.conf", []byte("ssl = on\nssl_key_file = 'server.crt'\n")))
	must(t, s.Restart(t.Context()))
	other := strings.Replace(s.Addr(), "127.0.0.1", "localhost", 1)
	must(t, logIn(t, "postgres://twg@"+s.Addr()+"/twg?sslmode=verify-ca"))
	must(t, logIn(t, "postgres://twg@"+other+"/twg?sslmode=verify-ca&sslrootcert="+ca))
	if err := logIn(t, "postgres://twg@"+other+"/twg?sslmode=verify-ca"); err == nil || !strings.Contains(err.Error(), "wanted to match localhost") {
		t.Errorf("a certificate for another host gives %v", err)
	}
}

const ownRoots = "TWG_TEST_OWN_ROOTS"

// againTrusting runs t in another process, because each reads the system's roots only once.
func againTrusting(t *testing.T, root []byte) {
	ca := filepath.Join(t.TempDir(), "ca")
	must(t, os.WriteFile(ca, root, 0o600))
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), ownRoots+"=1", "SSL_CERT_FILE="+ca)
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Errorf("%v\n%s", err, out)
	}
}
