package source

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strings"
)

const maxPEMBytes = 4 << 20

// TLS says how connections are encrypted.
type TLS struct {
	Cert         string `twg:"cert" doc:"the server certificate, PEM"`
	Key          string `twg:"key,sensitive" doc:"its key, PEM"`
	ClientCA     string `twg:"client_ca" doc:"authorities that must have signed peers' certificates, PEM; empty: peers need none"`
	CertFile     string `twg:"cert_file" doc:"instead of cert: a file, read for each new connection"`
	KeyFile      string `twg:"key_file" doc:"instead of key: a file, read for each new connection"`
	ClientCAFile string `twg:"client_ca_file" doc:"instead of client_ca: a file, read for each new connection"`
}

// flaw opens no file, since they may exist only where the pipeline runs.
func (t *TLS) flaw() string {
	switch {
	case t.Cert != "" && t.CertFile != "", t.Key != "" && t.KeyFile != "", t.ClientCA != "" && t.ClientCAFile != "":
		return "Give each of cert, key and client_ca either as text or as a file, not both."
	case strings.Contains(t.CertFile+t.KeyFile+t.ClientCAFile, "-----BEGIN"), strings.HasPrefix(t.KeyFile, "LS0tLS1CRUdJ"): // the same in base64
		return "cert_file, key_file and client_ca_file take a path, not the file's content. Remove file()."
	case t.Cert+t.CertFile == "" || t.Key+t.KeyFile == "":
		return "A server needs a certificate and its key. Set cert_file and key_file, or cert and key."
	case t.ClientCA != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(t.ClientCA)):
		return "client_ca holds no certificate in PEM. To name a file, use client_ca_file."
	case t.CertFile+t.KeyFile == "":
		if _, err := t.pair(); err != nil {
			return "cert and key are no pair of a certificate and its key in PEM. To name files, use cert_file and key_file."
		}
	}
	return ""
}

func (t *TLS) verifiesPeers() bool { return t != nil && t.ClientCA+t.ClientCAFile != "" }

func (t *TLS) pair() (*tls.Certificate, error) {
	cert, err := readPEM(t.Cert, t.CertFile)
	if err != nil {
		return nil, fmt.Errorf("tls.cert_file: %w", err)
	}
	key, err := readPEM(t.Key, t.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("tls.key_file: %w", err)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("tls.cert_file and tls.key_file are no pair: %w", err)
	}
	return &pair, nil
}

// authorities is nil if peers need no certificate.
func (t *TLS) authorities() (*x509.CertPool, error) {
	if !t.verifiesPeers() {
		return nil, nil
	}
	text, err := readPEM(t.ClientCA, t.ClientCAFile)
	if err != nil {
		return nil, fmt.Errorf("tls.client_ca_file: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("tls.client_ca_file: %s holds no certificate in PEM", t.ClientCAFile)
	}
	return pool, nil
}

// readPEM refuses a pipe, which could be read only once and may block.
func readPEM(text, path string) ([]byte, error) {
	if path == "" {
		return []byte(text), nil
	}
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxPEMBytes) {
		return nil, fmt.Errorf("%s is not a regular file of at most %d MiB", path, maxPEMBytes>>20)
	}
	return os.ReadFile(path)
}
