package login

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

const encryptedKey = "-----BEGIN ENCRYPTED PRIVATE KEY-----\nhush\n-----END ENCRYPTED PRIVATE KEY-----\n"

// derKey is an Ed25519 key in PKCS#8.
var derKey = "\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20" + strings.Repeat("hush", 8)

func TestFilesOfOtherClientsComeWithTheirConversion(t *testing.T) {
	path := filepath.Join(t.TempDir(), "my store")
	for content, command := range map[string]string{
		"\xfe\xed\xfe\xedhush":                     "keytool",
		"\xce\xce\xce\xcehush":                     "keytool",
		"\x30\x82\x0a\x11\x02\x01\x03\x30hush":     "openssl pkcs12",
		"\x30\x80\x02\x01\x03\x30hush":             "openssl pkcs12",
		derKey:                                     "openssl pkey -inform der",
		encryptedKey:                               "openssl pkey",
		"KEY-----\nProc-Type: 4,ENCRYPTED\nhush\n": "openssl pkey",
	} {
		_, err := (&TLS{CertFile: write(t, path, content), KeyFile: path}).pair()
		if text := err.Error(); !errors.Is(err, ErrFormat) || !strings.Contains(text, command) || !strings.Contains(text, "'"+path+"'") || strings.Contains(text, "hush") {
			t.Errorf("%q: %v", content, err)
		}
	}
}

func TestAHalfWrittenFileMayMendItself(t *testing.T) {
	for _, content := range []string{"", "0", "-----BEGIN CERT"} {
		path := write(t, filepath.Join(t.TempDir(), "f"), content)
		if _, err := (&TLS{CertFile: path, KeyFile: path}).pair(); errors.Is(err, ErrFormat) || !errors.Is(err, ErrCredentials) {
			t.Errorf("%q: %v", content, err)
		}
	}
}

func TestAnEncryptedKeyInTheSettingsIsCalledSo(t *testing.T) {
	if why := (&TLS{Cert: "c", Key: encryptedKey}).flaw(); !strings.Contains(why, "openssl pkey") {
		t.Error(why)
	}
}
