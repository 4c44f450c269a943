//go:build services

package pgdial

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// listOf is an unsigned revocation list of version 1, or of the version given.
func listOf(t *testing.T, issuer []byte, serial *big.Int, version ...any) []byte {
	now, algorithm := time.Now().UTC(), pkix.AlgorithmIdentifier{Algorithm: asn1.ObjectIdentifier{1, 2, 3}}
	der, err := asn1.Marshal([]any{append(version, algorithm, asn1.RawValue{FullBytes: issuer}, now, now, []any{[]any{serial, now}}), algorithm, asn1.BitString{}})
	must(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der})
}

func TestLibpqsDemandsOnAServerAreEnforced(t *testing.T) {
	s, own := start(t, nil), selfSigned(t, "server", time.Now().Add(time.Hour))
	must(t, s.WriteFile("server.crt", own))
	must(t, s.WriteFile("postgresql.auto.conf", []byte("ssl = on\nssl_key_file = 'server.crt'\nssl_max_protocol_version = 'TLSv1.2'\n")))
	must(t, s.Restart(t.Context()))
	pair, err := tls.X509KeyPair(own, own)
	must(t, err)
	issuer, serial := pair.Leaf.RawIssuer, pair.Leaf.SerialNumber
	others := append(listOf(t, issuer, big.NewInt(7)), listOf(t, []byte{0x30, 0}, serial)...)
	t.Chdir(t.TempDir())
	for name, content := range map[string][]byte{
		"ca": own, "others": others, "crl": append(others, listOf(t, issuer, serial)...),
		"lists/0123abcd.r0": listOf(t, issuer, serial, 1), "home/.postgresql/root.crl": listOf(t, issuer, serial),
	} {
		must(t, os.MkdirAll(filepath.Dir(name), 0o700))
		must(t, os.WriteFile(name, content, 0o600))
	}
	for setting, want := range map[string]string{
		"sslcrl=others": "", "sslcrl=crl": "revokes", "PGSSLCRL=crl": "revokes", "sslcrldir=lists": "revokes", "HOME=home": "revokes",
		"sslcrl=crl&sslmode=verify-ca": "revokes", "sslcrl=gone&sslmode=prefer": "",
		"sslcrl=gone": "no such file", "sslcrl=ca": "no such list", "sslcrldir=home": "rehash",
		"ssl_min_protocol_version=TLSv1.2": "", "PGSSLMINPROTOCOLVERSION=TLSv1.3": "protocol version", "ssl_max_protocol_version=1.3": "as TLSv1.2",
		"ssl_min_protocol_version=TLSv1.3&sslmode=prefer": "",
		"gssencmode=disable&load_balance_hosts=disable":   "", "gssencmode=require": "gssencmode is not supported",
		"PGREQUIREAUTH=scram-sha-256": "require_auth", "require_auth=scram": "must list methods",
	} {
		t.Run(setting, func(t *testing.T) {
			if name, value, _ := strings.Cut(setting, "="); name == strings.ToUpper(name) {
				t.Setenv(name, value)
				setting = "application_name=t"
			}
			text := "postgres://twg@" + s.Addr() + "," + s.Addr() + "/twg?sslrootcert=ca&sslmode=verify-full&" + setting
			if err := logIn(t, text); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%v, want %q", err, want)
			}
		})
	}
}

func logIn(t *testing.T, text string) error {
	d, err := New(text, Options{ConnectTimeout: time.Minute})
	if err != nil {
		return err
	}
	conn, err := d.Once(t.Context())
	if err != nil {
		return err
	}
	defer Discard(conn)
	if _, encrypted := conn.PgConn().Conn().(*tls.Conn); !encrypted {
		t.Error("the connection is not encrypted")
	}
	return nil
}

func TestAnEncodingThatIsSetAfterTheLoginIsOverruled(t *testing.T) {
	d, err := New(start(t, nil).DSN(""), Options{ConnectTimeout: time.Minute})
	must(t, err)
	conn, err := d.login(t.Context())
	must(t, err)
	defer Discard(conn)
	_, err = conn.Exec(t.Context(), "set client_encoding = 'LATIN1'") // as a login trigger can
	must(t, err)
	if must(t, d.setUp(t.Context(), conn)); conn.PgConn().ParameterStatus("client_encoding") != "UTF8" {
		t.Error("text would be converted from LATIN1")
	}
}
