package pgdial

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgservicefile"
)

// invalidCertificate names a client certificate that is out of date, of which a
// server says no more than a TLS alert. It is empty if there is none.
func (d *Dialer) invalidCertificate(now time.Time) string {
	path := d.dsn.certificateFile()
	rest, err := os.ReadFile(path)
	if err != nil || d.cfg.TLSConfig == nil {
		return ""
	}
	for block, rest := pem.Decode(rest); block != nil; block, rest = pem.Decode(rest) {
		switch c, err := x509.ParseCertificate(block.Bytes); {
		case err != nil: // the key may be in the same file
		case now.After(c.NotAfter):
			return fmt.Sprintf("the client certificate %s expired on %s; renew the file, which is read at each attempt", path, c.NotAfter.Format(time.RFC3339))
		case now.Before(c.NotBefore):
			return fmt.Sprintf("the client certificate %s is not valid before %s", path, c.NotBefore.Format(time.RFC3339))
		}
	}
	return ""
}

// certificateFile looks where the driver does, which does not tell.
func (d dsn) certificateFile() string {
	return cmp.Or(d.get("sslcert"), d.ofService("sslcert"), os.Getenv("PGSSLCERT"), inHome(".postgresql/postgresql.crt"))
}

func (d dsn) ofService(key string) string {
	file, err := pgservicefile.ReadServicefile(cmp.Or(d.get("servicefile"), os.Getenv("PGSERVICEFILE"), inHome(".pg_service.conf")))
	if err != nil {
		return ""
	}
	service, err := file.GetService(cmp.Or(d.get("service"), os.Getenv("PGSERVICE")))
	if err != nil {
		return ""
	}
	return service.Settings[key]
}

func inHome(name string) string { return filepath.Join(os.Getenv("HOME"), name) }
