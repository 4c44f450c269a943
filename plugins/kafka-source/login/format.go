package login

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// ErrFormat marks a file that has to be converted. Unlike one that is missing or half written, it does not mend itself.
var ErrFormat = errors.New("twg reads only PEM without a password")

const fromPKCS12 = "openssl pkcs12 -nodes -out twg.pem -in "

// checkFormat recognizes the files that other Kafka clients take, and says how to convert them.
func checkFormat(setting, path string, content []byte) error {
	switch file := sdk.ShellQuote(path); {
	case bytes.HasPrefix(content, []byte("\xfe\xed\xfe\xed")), bytes.HasPrefix(content, []byte("\xce\xce\xce\xce")):
		return convert(setting, "a Java keystore", "keytool -importkeystore -srckeystore "+file+" -destkeystore twg.p12 -deststoretype pkcs12 && "+fromPKCS12+"twg.p12")
	case isPKCS12(content):
		return convert(setting, "a PKCS#12 keystore", fromPKCS12+file)
	case isDERCertificate(content):
		return convert(setting, "a certificate in DER", "openssl x509 -inform der -out twg.pem -in "+file)
	case isDERKey(content):
		return convert(setting, "a key in DER", "openssl pkey -inform der -out twg.key -in "+file)
	}
	return nil
}

func checkNotEncrypted(path string, key []byte) error {
	if !isEncrypted(key) {
		return nil
	}
	return convert("tls.key_file", "an encrypted key", "openssl pkey -out twg.key -in "+sdk.ShellQuote(cmp.Or(path, "FILE")))
}

func convert(setting, what, command string) error {
	return fmt.Errorf("%w: %s is %s, but %w; name the file that this writes: %s", ErrCredentials, setting, what, ErrFormat, command)
}

// isPKCS12 looks for a sequence that begins with version 3, behind a length of up to five bytes.
func isPKCS12(content []byte) bool {
	return bytes.HasPrefix(content, []byte{0x30}) && bytes.Contains(content[:min(len(content), 10)], []byte{0x02, 0x01, 0x03, 0x30})
}

func isDERCertificate(content []byte) bool {
	_, err := x509.ParseCertificate(content)
	return err == nil
}

func isDERKey(content []byte) bool {
	_, err := x509.ParsePKCS8PrivateKey(content)
	return err == nil
}

func isEncrypted(key []byte) bool {
	return bytes.Contains(key, []byte("-----BEGIN ENCRYPTED PRIVATE KEY-----")) || bytes.Contains(key, []byte("Proc-Type: 4,ENCRYPTED"))
}
