package pgdial

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// The driver sends parameters that it does not know to the server, and ignores their variables.
// Those of libpq are taken out here.

// unsupported parameters are accepted with these values, which demand nothing.
var unsupported = map[string][]string{
	"gssencmode":         {"disable", "prefer"},
	"load_balance_hosts": {"disable"},
	"sslcompression":     {"0"},
}

var tlsVersions = map[string]uint16{"": 0, "tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13}

var errTLSVersion = errors.New("write ssl_min_protocol_version, ssl_max_protocol_version and their variables as TLSv1.2 or TLSv1.3")

func applyLibpq(cfg *pgx.ConnConfig) error {
	for key, harmless := range unsupported {
		if value := take(cfg, key, ""); value != "" && !slices.Contains(harmless, value) {
			return fmt.Errorf("%s is not supported; leave it out, or set it to %s", key, harmless[0])
		}
	}
	return cmp.Or(limitVersions(cfg), refuseRevoked(cfg))
}

// UnknownNegotiation reports an sslnegotiation that libpq refuses and the driver takes for "postgres".
func (d *Dialer) UnknownNegotiation() bool {
	return !slices.Contains([]string{"", "postgres", "direct"}, d.cfg.SSLNegotiation)
}

func take(cfg *pgx.ConnConfig, key, variable string) string {
	defer delete(cfg.RuntimeParams, key)
	return cmp.Or(cfg.RuntimeParams[key], os.Getenv(variable))
}

// limitVersions never goes below Go's own minimum. It sets no limit where a refused
// handshake would lead to no encryption at all.
func limitVersions(cfg *pgx.ConnConfig) error {
	least, okLeast := tlsVersions[strings.ToLower(take(cfg, "ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION"))]
	most, okMost := tlsVersions[strings.ToLower(take(cfg, "ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION"))]
	if !okLeast || !okMost {
		return errTLSVersion
	}
	if slices.ContainsFunc(cfg.Fallbacks, isPlainTCP) {
		return nil
	}
	for _, c := range tlsConfigs(cfg) {
		c.MinVersion, c.MaxVersion = max(least, tls.VersionTLS12), most
	}
	return nil
}

func isPlainTCP(f *pgconn.FallbackConfig) bool {
	return f.TLSConfig == nil && !strings.HasPrefix(f.Host, "/")
}

// tlsConfigs are those of all hosts.
func tlsConfigs(cfg *pgx.ConnConfig) []*tls.Config {
	all := []*tls.Config{cfg.TLSConfig}
	for _, f := range cfg.Fallbacks {
		all = append(all, f.TLSConfig)
	}
	return slices.DeleteFunc(all, func(c *tls.Config) bool { return c == nil })
}
