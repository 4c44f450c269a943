package pgdial

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/sdk"
)

func TestALoginTriggersErrorIsNotTheDSNs(t *testing.T) {
	d, err := New("host=h", Options{})
	must(t, err)
	for _, c := range []struct {
		where, want string
		fatal       bool
	}{
		{"", "correct it in dsn", true},
		{"PL/pgSQL function f() line 1 at PERFORM", "login event trigger", false},
	} {
		err := d.explain(&pgconn.PgError{Code: "42704", Message: `unrecognized configuration parameter "app.tenant"`, Where: c.where})
		if !strings.Contains(err.Error(), c.want) || (sdk.KindOf(err) == sdk.KindFatal) != c.fatal {
			t.Errorf("%v (%v), want %+v", err, sdk.KindOf(err), c)
		}
	}
}
