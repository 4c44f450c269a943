package pgdial

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// shown is all that may be printed of a DSN, also by a server that knows none of
// its parameters.
func shown(text string) string {
	d, err := New(text, Options{})
	if err != nil {
		return err.Error()
	}
	out := fmt.Sprint(d.Target(), d.Canonical(), d.cfg.User, d.DefaultSchema())
	for name := range d.cfg.RuntimeParams {
		out += d.explain(&pgconn.PgError{Code: "42704", Message: name}).Error()
	}
	return out
}

func TestNoPartOfAPasswordIsShown(t *testing.T) {
	marks := append(strings.Split(`@/:?#&=%, '\;[`, ""), "")
	for _, form := range []string{
		"postgres://u:PW@h/d", "postgresql://u:PW@h:1,i:2/d?sslmode=disable", "postgres://u@corp:PW@h", "postgres://:PW@h/d",
		"postgres://h/d?password=PW", "postgres://h:1?password=PW", "postgres://u@h/d&password=PW", "postgres://h/d?user=u;password=PW",
		"jdbc:postgresql://h/d?user=u&password=PW", "postgresql+asyncpg://u:PW@h/d?a=b", `"postgres://u:PW@h/d?a=b"`, " postgres://u:PW@h/d?a=b\n", "u:PW@h/d?a=b",
		"host=h password=PW", "host=h password='PW'", "host=h;password=PW", "host=h user= password=PW", "dbname=d,Password=PW",
		"DATABASE_URL=postgres://u:PW@h/d", "dbname=postgres://u:PW@h/d", "host=u:PW@h",
	} {
		for _, a := range marks {
			for _, b := range marks {
				text := strings.Replace(form, "PW", "7391"+a+"zq"+b+"xj", 1)
				if got := shown(text); strings.Contains(got, "7391") || strings.Contains(got, "zq") || strings.Contains(got, "xj") {
					t.Errorf("%s shows %s", text, got)
				}
			}
		}
	}
}

func TestPasswordsThatAreUnambiguous(t *testing.T) {
	for text, want := range map[string]string{
		"postgres://u:a%40b%2Fc@h:1/d\n":               "a@b/c",
		"postgres://u:a?b#c:d@h:1/d":                   "a?b#c:d",
		"postgres://h:1/d?user=u@corp&password=a@b/c":  "a@b/c",
		"postgres://u:a@h:1/d?application_name=twg@n1": "a",
		`host=h port=1 dbname=d password='a\' pwd=@'`:  "a' pwd=@",
	} {
		d, err := New(text, Options{})
		must(t, err)
		if d.cfg.Password != want || d.Target() != "h:1/d" {
			t.Errorf("%s: %s with %q", text, d.Target(), d.cfg.Password)
		}
	}
}

func TestAWrongDSNIsToldWhatToDo(t *testing.T) {
	for text, want := range map[string]error{
		"jdbc:postgresql://h/d?user=u": errJDBC,
		"JDBC:postgresql:d":            errJDBC,
		"mysql://h/d?a=b":              errScheme,
		"postgres://u:a@b@h/d":         errAmbiguous,
		"postgres://u:1/b@h/d":         errAmbiguous,
		"Host=h;Password=a":            errSeparator,
		"service=none":                 errService,
		"host=h sslmode=required":      errTLS,
	} {
		if _, err := New(text, Options{}); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", text, err, want)
		}
	}
}

func TestADatabaseMayHaveAnAtInItsName(t *testing.T) {
	for _, server := range []string{"h", "u@h", "u:p@h:5432", "u:p@localhost", "u:p@127.0.0.1", "u:p@db.example.com"} {
		d, err := New("postgres://"+server+"/shop@eu?sslmode=disable", Options{})
		must(t, err)
		if d.cfg.Database != "shop@eu" {
			t.Errorf("%s: database %q", server, d.cfg.Database)
		}
	}
}
