package login

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/kafka-source/dial"
	"github.com/twg-io/twg/sdk"
)

// TLS says how connections are encrypted. An empty block uses the system's
// certificate authorities.
type TLS struct {
	CA         string `twg:"ca" doc:"certificate authorities to trust, PEM; empty: the system's"`
	Cert       string `twg:"cert" doc:"client certificate, PEM"`
	Key        string `twg:"key,sensitive" doc:"key of the client certificate, PEM"`
	CAFile     string `twg:"ca_file" doc:"instead of ca: a file, read for each new connection"`
	CertFile   string `twg:"cert_file" doc:"instead of cert: a file, read for each new connection"`
	KeyFile    string `twg:"key_file" doc:"instead of key: a file, read for each new connection"`
	ServerName string `twg:"server_name" doc:"name to expect in the broker's certificate; empty: the host that is dialled"`
}

// Check finds mistakes in the settings. It opens no file: they may exist only
// where the pipeline runs.
func (t *TLS) Check() sdk.Diagnostics {
	if why := t.flaw(); why != "" {
		return mistake("Unusable TLS settings", why, "tls")
	}
	return nil
}

func (t *TLS) flaw() string {
	switch {
	case t.CA != "" && t.CAFile != "", t.Cert != "" && t.CertFile != "", t.Key != "" && t.KeyFile != "":
		return "Give each of ca, cert and key either as text or as a file, not both."
	case strings.Contains(t.CAFile+t.CertFile+t.KeyFile, "-----BEGIN"), strings.HasPrefix(t.KeyFile, "LS0tLS1CRUdJ"): // the same in base64
		return "ca_file, cert_file and key_file take a path, not the file's content. Remove file()."
	case (t.Cert+t.CertFile == "") != (t.Key+t.KeyFile == ""):
		return "A client certificate needs its key. Set both cert_file and key_file (or cert and key), or neither."
	case t.CA != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(t.CA)):
		return "ca holds no certificate in PEM. To name a file, use ca_file."
	case t.Cert != "" && t.Key != "":
		if _, err := t.pair(); errors.Is(err, ErrFormat) {
			return "key is encrypted, and twg takes no password for it. Use what this writes: openssl pkey -out twg.key -in FILE"
		} else if err != nil {
			return "cert and key are no pair in PEM. To name files, use cert_file and key_file."
		}
	}
	return ""
}

// Dial opens an encrypted connection with what the files hold now.
func (t *TLS) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	roots, err := t.roots()
	if err != nil {
		return nil, err
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: t.ServerName, RootCAs: roots}
	if t.Cert != "" || t.CertFile != "" {
		config.GetClientCertificate = t.certificate
	}
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address) // dialing reports a wrong one
	}
	return dialTLS(ctx, network, address, config)
}

func dialTLS(ctx context.Context, network, address string, config *tls.Config) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	raw, err := dial.TCP(ctx, network, address)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(raw, config)
	if err := conn.HandshakeContext(ctx); err != nil {
		raw.Close()
		return nil, err
	}
	return conn, nil
}

// roots are the authorities to trust; nil stands for the system's.
func (t *TLS) roots() (*x509.CertPool, error) {
	if t.CA == "" && t.CAFile == "" {
		return nil, nil
	}
	text, err := textOrFile(t.CA, "tls.ca_file", t.CAFile)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, cmp.Or(checkFormat("tls.ca_file", t.CAFile, text), unusable("tls.ca_file: %s holds no certificate in PEM", t.CAFile))
	}
	return pool, nil
}

// certificate answers a broker that asks for one.
func (t *TLS) certificate(asked *tls.CertificateRequestInfo) (*tls.Certificate, error) {
	pair, err := t.pair()
	if err != nil {
		return nil, err
	}
	if asked.SupportsCertificate(pair) != nil {
		return &tls.Certificate{}, nil // the broker may do without
	}
	return pair, t.checkDates(pair.Leaf, time.Now())
}

func (t *TLS) pair() (*tls.Certificate, error) {
	cert, err := textOrFile(t.Cert, "tls.cert_file", t.CertFile)
	if err != nil {
		return nil, err
	}
	key, err := textOrFile(t.Key, "tls.key_file", t.KeyFile)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, cmp.Or(checkFormat("tls.cert_file", t.CertFile, cert), checkFormat("tls.key_file", t.KeyFile, key), checkNotEncrypted(t.KeyFile, key),
			unusable("tls.cert_file and tls.key_file are no pair: %v", err))
	}
	return &pair, nil
}

// checkDates says what a broker would answer by hanging up.
func (t *TLS) checkDates(c *x509.Certificate, now time.Time) error {
	advice := "renew it in " + t.CertFile
	if t.CertFile == "" {
		advice = "renew it and restart twg, or use tls.cert_file and tls.key_file, which are read again"
	}
	switch {
	case now.After(c.NotAfter):
		return unusable("the client certificate %q expired on %s; %s", c.Subject, c.NotAfter.UTC().Format(time.RFC3339), advice)
	case now.Before(c.NotBefore):
		return unusable("the client certificate %q is not valid before %s; check the clock", c.Subject, c.NotBefore.UTC().Format(time.RFC3339))
	}
	return nil
}

func textOrFile(text, setting, path string) ([]byte, error) {
	if path == "" {
		return []byte(text), nil
	}
	return readFile(setting, path)
}
