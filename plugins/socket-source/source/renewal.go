package source

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"sync"
	"time"
)

// keyring holds the last usable certificates, because files are not replaced in
// one step, and a peer that is refused may not send its records again.
type keyring struct {
	set  *TLS
	warn func(msg string, args ...any)

	mu          sync.Mutex
	pair        *tls.Certificate
	authorities *x509.CertPool
}

// serverConfig fails unless everything is usable now.
func serverConfig(set *TLS, warn func(string, ...any)) (*tls.Config, error) {
	k := &keyring{set: set, warn: warn}
	config, err := k.renew()
	if err == nil {
		config.GetConfigForClient = k.forPeer
	}
	return config, err
}

func (k *keyring) forPeer(*tls.ClientHelloInfo) (*tls.Config, error) {
	config, err := k.renew()
	if err != nil {
		k.warn("a TLS file is unusable; what it last held stays in use", "error", err)
	}
	if leaf := config.Certificates[0].Leaf; leaf != nil && time.Now().After(leaf.NotAfter) {
		k.warn("the server certificate has expired; renew it", "expired", leaf.NotAfter.Format(time.RFC3339))
	}
	return config, nil
}

// renew takes what is usable, so that a broken pair keeps no old authority trusted.
func (k *keyring) renew() (*tls.Config, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.pair != nil && k.set.CertFile+k.set.KeyFile+k.set.ClientCAFile == "" {
		return k.config(), nil
	}
	pair, badPair := k.set.pair()
	authorities, badAuthorities := k.set.authorities()
	k.pair, k.authorities = cmp.Or(pair, k.pair), cmp.Or(authorities, k.authorities)
	if k.pair == nil {
		return nil, badPair
	}
	return k.config(), cmp.Or(badAuthorities, badPair)
}

func (k *keyring) config() *tls.Config {
	// A peer that only writes would leave a ticket unread. Its system then resets the
	// connection on close, and discards the records that it has not sent yet.
	c := &tls.Config{Certificates: []tls.Certificate{*k.pair}, MinVersion: tls.VersionTLS12, SessionTicketsDisabled: true}
	if k.set.verifiesPeers() {
		c.ClientAuth, c.ClientCAs = tls.RequireAndVerifyClientCert, k.authorities
	}
	return c
}
