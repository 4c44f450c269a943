package pgdial

import (
	"crypto/tls"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// revocations name the file that lists a certificate.
type revocations map[issued]string

type issued struct{ issuer, serial string }

// refuseRevoked applies wherever the server's certificate is verified.
func refuseRevoked(cfg *pgx.ConnConfig) error {
	file, dir := take(cfg, "sslcrl", "PGSSLCRL"), take(cfg, "sslcrldir", "PGSSLCRLDIR")
	verifying := slices.DeleteFunc(tlsConfigs(cfg), func(c *tls.Config) bool { return c.InsecureSkipVerify && c.VerifyPeerCertificate == nil })
	if len(verifying) == 0 {
		return nil
	}
	revoked, err := readRevocations(file, dir)
	if err != nil {
		return fmt.Errorf("the revocation lists of sslcrl or sslcrldir cannot be read: %w", err)
	}
	for _, c := range verifying {
		c.VerifyConnection = revoked.check
	}
	return nil
}

func (r revocations) check(state tls.ConnectionState) error {
	for _, c := range slices.Concat(state.PeerCertificates, slices.Concat(state.VerifiedChains...)) {
		if path, ok := r[issued{string(c.RawIssuer), c.SerialNumber.String()}]; ok {
			return &tls.CertificateVerificationError{Err: fmt.Errorf("%s revokes the certificate of %q; the server needs a new one", path, c.Subject)}
		}
	}
	return nil
}

func readRevocations(file, dir string) (revocations, error) {
	paths, err := listsIn(dir)
	if home := inHome(".postgresql/root.crl"); file != "" {
		paths = append(paths, file)
	} else if _, err := os.Stat(home); err == nil && dir == "" {
		paths = append(paths, home)
	}
	revoked := revocations{}
	for i := 0; i < len(paths) && err == nil; i++ {
		err = revoked.read(paths[i])
	}
	return revoked, err
}

// hashedList is how openssl rehash names one.
var hashedList = regexp.MustCompile(`^[0-9a-f]{8}\.r\d+$`)

func listsIn(dir string) (paths []string, err error) {
	if dir == "" {
		return nil, nil
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if hashedList.MatchString(e.Name()) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	if err == nil && paths == nil {
		err = fmt.Errorf("%s has none; run openssl rehash on it", dir)
	}
	return paths, err
}

func (r revocations) read(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	for _, der := range encodedLists(text) {
		var list revocationList
		if _, err := asn1.Unmarshal(der, &list); err != nil {
			return fmt.Errorf("%s is no such list in PEM or DER", path)
		}
		for _, c := range list.Signed.Revoked {
			r[issued{string(list.Signed.Issuer.FullBytes), c.Serial.String()}] = path
		}
	}
	return nil
}

func encodedLists(text []byte) (lists [][]byte) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "X509 CRL" {
			lists = append(lists, block.Bytes)
		}
	}
	if lists == nil {
		return [][]byte{text}
	}
	return lists
}

// revocationList is the beginning of RFC 5280's CertificateList. crypto/x509 refuses
// version 1, which openssl ca writes unless it numbers its lists.
type revocationList struct {
	Signed struct {
		Version           int `asn1:"optional"`
		Algorithm, Issuer asn1.RawValue
		ThisUpdate        time.Time
		NextUpdate        time.Time                   `asn1:"optional"`
		Revoked           []struct{ Serial *big.Int } `asn1:"optional"`
	}
}
