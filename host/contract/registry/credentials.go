package registry

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
)

// splitCredentials takes a user and password out of the URL, which errors quote.
func splitCredentials(r spec.Registry) (spec.Registry, error) {
	u, err := url.Parse(r.URL)
	if err != nil || u.Host == "" || u.RawQuery != "" || u.Scheme != "http" && u.Scheme != "https" {
		return r, errors.New("the url must look like https://host:8081, with or without a path")
	}
	if u.User != nil && r.Username == "" {
		r.Username = u.User.Username()
		r.Password, _ = u.User.Password()
	}
	u.User = nil
	r.URL = u.String()
	switch {
	case r.Token != "" && r.Username != "":
		return r, errors.New("set either a token or a username, not both")
	case u.Scheme == "http" && r.CAFile+r.CertFile+r.KeyFile != "":
		return r, errors.New("certificates need a url that begins with https://")
	}
	return r, nil
}

func secrets(r spec.Registry) []string {
	basic := base64.StdEncoding.EncodeToString([]byte(r.Username + ":" + r.Password))
	return slices.DeleteFunc([]string{basic, r.Password, r.Token}, func(s string) bool { return s == "" })
}

func tlsConfig(r spec.Registry) (*tls.Config, error) {
	roots, err := authorities(r.CAFile)
	config := &tls.Config{RootCAs: roots}
	if err != nil || r.CertFile+r.KeyFile == "" {
		return config, err
	}
	// Read for each connection, so that a renewed certificate needs no restart.
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(r.CertFile, r.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("read cert_file and key_file: %w", err)
		}
		return &pair, nil
	}
	_, err = config.GetClientCertificate(nil)
	return config, err
}

// authorities is nil, which means the system's, if there is no file.
func authorities(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read ca_file: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("ca_file %s holds no certificate in PEM form", file)
	}
	return pool, nil
}
