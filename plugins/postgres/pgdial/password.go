package pgdial

import (
	"cmp"
	"fmt"
	"os"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

const invalidPassword = "28P01"

// missingPassword says why a refused login had no password, since the driver passes over a file
// that it cannot read and sends an empty one. It is empty for any other failure.
func (d dsn) missingPassword(refusal error) string {
	if verdict.Code(refusal) != invalidPassword {
		return ""
	}
	if cfg, err := d.config(); err != nil || cfg.Password != "" {
		return ""
	}
	named := cmp.Or(d.get("passfile"), d.ofService("passfile"), os.Getenv("PGPASSFILE"))
	path := cmp.Or(named, inHome(".pgpass"))
	switch _, err := os.ReadFile(path); {
	case err == nil:
		return fmt.Sprintf("the password file %s has no line for the first host, port, database and user of dsn", path)
	case named == "" && os.IsNotExist(err):
		return "no password was given; put it in dsn, PGPASSWORD or PGPASSFILE"
	default:
		return fmt.Sprintf("the password file cannot be read (%v)", err)
	}
}
