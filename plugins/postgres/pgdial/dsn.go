package pgdial

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// No error quotes the DSN: where it is wrong, any part may be the password.
var (
	errDSN       = errors.New(`write a URL such as "postgres://user:password@host:5432/database?sslmode=verify-full", with special characters percent-encoded, or a list such as "host=h port=5432 dbname=d user=u password='a b'"`)
	errJDBC      = errors.New(`this is a JDBC address; leave out "jdbc:", write search_path for currentSchema and sslmode=verify-full for ssl=true, and drop the options that only the Java driver knows`)
	errScheme    = errors.New(`a URL has to begin with "postgres://" or "postgresql://"`)
	errAmbiguous = errors.New(`it is not clear where the password ends; inside the parts of a URL write %40 for @, %2F for / and %25 for %, or give the password in PGPASSWORD`)
	errSeparator = errors.New(`a password or a whole address stands inside another value; separate the pairs of a list by spaces, and put "/database?" before those of a URL and "&" between them`)
	errService   = errors.New("the service is not in the service file (PGSERVICEFILE or ~/.pg_service.conf), or that file cannot be read")
	errAuth      = errors.New("require_auth or PGREQUIREAUTH must list methods such as scram-sha-256, md5, password or none; put ! before each of them to forbid those instead")
	errTLS       = errors.New("sslmode is misspelt, or the files of sslrootcert, sslcert and sslkey are not PEM or do not belong together")
)

var (
	scheme   = regexp.MustCompile(`^[\w+.:-]+://`)
	keyName  = regexp.MustCompile(`^[A-Za-z_][\w.]*$`)
	hostName = regexp.MustCompile(`^[\pL\pN_.-]+$`)
	listPair = regexp.MustCompile(`(?s)([^=\s]+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|[^\s\\])*))`)
	// strayLogin is a password, or a URL with one, where it does not belong.
	strayLogin = regexp.MustCompile(`(?i)\b(ssl)?(password|pwd)\s*=|://.*[:@]`)
	// atInDatabase is a URL whose last @ cannot well end a password: it has none, or
	// a whole address stands before the database's name.
	atInDatabase = regexp.MustCompile(`^([^:/?]*|[^@/?]*:[^@/?]*@(localhost|[\w-]+(\.[\w-]+){2,}|[^@/?]+:\d{4,5}))/[^/:?]+(\?|$)`)
	// mayHoldAt are the parameters of a URL in which an @ is nothing unusual.
	mayHoldAt = regexp.MustCompile(`^(user|password|dbname|host|role|options|search_path|application_name|passfile|service(file)?|krbspn|ssl\w+)$`)
)

// dsn is a connection string in which the driver will take no part of the
// password for a host, a database or a user, all of which are printed.
type dsn struct {
	text  string
	pairs []pair // of a list, or of a URL's query
}

type pair struct{ key, value string }

func readDSN(text string) (d dsn, err error) {
	d.text = strings.TrimLeft(strings.TrimRight(text, "\r\n"), " \t\r\n")
	switch prefix := scheme.FindString(d.text); {
	case strings.HasPrefix(strings.ToLower(d.text), "jdbc:"):
		err = errJDBC
	case prefix == "postgres://" || prefix == "postgresql://":
		d.pairs, err = urlPairs(d.text[len(prefix):])
	case prefix != "":
		err = errScheme
	default:
		d.pairs = listPairs(d.text)
	}
	if err != nil {
		return d, err
	}
	return d, checkPairs(d.pairs)
}

// urlPairs cuts the login off as the driver does, at an @ before the first /.
// Any later @ may be where the login was meant to end.
func urlPairs(rest string) (out []pair, err error) {
	inDatabase := atInDatabase.MatchString(rest)
	if i := strings.IndexAny(rest, "@/"); i >= 0 && rest[i] == '@' {
		if _, query, _ := strings.Cut(rest[:i], "?"); strayLogin.MatchString(query) {
			return nil, errSeparator
		}
		rest = rest[i+1:]
	}
	place, query, _ := strings.Cut(rest, "?")
	if strings.Contains(place, "@") && !inDatabase {
		return nil, errAmbiguous
	}
	for field := range strings.FieldsFuncSeq(query, func(r rune) bool { return r == '&' }) {
		key, value, _ := strings.Cut(field, "=")
		if strings.Contains(field, "@") && !mayHoldAt.MatchString(key) {
			return nil, errAmbiguous
		}
		key, _ = url.PathUnescape(key) // the driver refuses what cannot be decoded
		value, _ = url.PathUnescape(value)
		out = append(out, pair{key, value})
	}
	return out, nil
}

func listPairs(text string) (out []pair) {
	for _, m := range listPair.FindAllStringSubmatch(text, -1) {
		out = append(out, pair{m[1], m[2] + m[3]})
	}
	return out
}

func checkPairs(pairs []pair) error {
	for _, p := range pairs {
		if !keyName.MatchString(p.key) {
			return errDSN
		}
		if !p.isPassword() && strayLogin.MatchString(p.value) {
			return errSeparator
		}
	}
	return nil
}

func (p pair) isPassword() bool { return p.key == "password" || p.key == "sslpassword" }

// get returns the last value of a key.
func (d dsn) get(key string) string {
	for _, p := range slices.Backward(d.pairs) {
		if p.key == key {
			return p.value
		}
	}
	return ""
}

// config reads the DSN, the PG* variables and the files that they name.
func (d dsn) config() (*pgx.ConnConfig, error) {
	cfg, err := pgx.ParseConfig(d.text)
	if err != nil {
		return nil, d.unreadable(err)
	}
	hosts := []string{cfg.Host}
	for _, f := range cfg.Fallbacks {
		hosts = append(hosts, f.Host)
	}
	switch {
	case slices.ContainsFunc(append(hosts, cfg.User, cfg.Database), strayLogin.MatchString):
		return nil, errSeparator
	case slices.ContainsFunc(hosts, isNoHost):
		return nil, errDSN
	}
	return cfg, applyLibpq(cfg)
}

func isNoHost(host string) bool {
	_, err := netip.ParseAddr(host)
	return err != nil && !strings.HasPrefix(host, "/") && !hostName.MatchString(host)
}

// unreadable replaces the driver's error, which quotes the DSN.
func (d dsn) unreadable(err error) error {
	file, isFile := errors.AsType[*fs.PathError](err)
	switch {
	case isFile:
		return fmt.Errorf("a file that the DSN needs cannot be read: %w", file)
	case strings.Contains(err.Error(), "failed to read service"):
		return errService
	case strings.Contains(err.Error(), "does not match public key"):
		return fmt.Errorf("the client certificate %s does not match the key in sslkey; renew both files together", d.certificateFile())
	case strings.Contains(err.Error(), "failed to configure TLS"):
		return errTLS
	case strings.Contains(err.Error(), "invalid require_auth"):
		return errAuth
	}
	return errDSN
}
