package verdict

import (
	"errors"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// Rule is the verdict on some of the server's answers.
type Rule struct {
	// Codes are SQLSTATEs and classes of them (their first two characters),
	// separated by spaces. A whole code goes before its class.
	Codes   string
	Verdict Verdict
}

// List has every class of errors that PostgreSQL defines. The plugin's page in
// the docs has the same table.
var List = []Rule{
	{"08 57 25006 25P03 25P04", Lost},
	{"53 58", Later},
	{"40 55006 55P03 57014 72", Later},
	{"23505", Exists},
	{"40P01", Deadlock},
	{"09 10 20 21 22 23 27 2F 38 39 44 54 P0", Data},
	{"28 3D 3F 42", Denied},
	{"03 0A 0B 0F 0L 0P 0Z 24 25 26 2B 2D 34 3B 55 F0 HV XX", Denied},
}

// Of judges an error of a statement that writes rows into a table.
func Of(err error) Verdict {
	if errors.Is(err, ErrDropped) {
		return Data
	}
	pg, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || endsConnection(pg) {
		return Lost
	}
	if slices.Contains(refusesRows, pg.Routine) && !slices.Contains(TryAgain, pg.Code) {
		return Data
	}
	return listed(pg.Code)
}

// TryAgain are the codes that keep their meaning when a trigger raises them.
var TryAgain = strings.Fields("40001 40P01 53000 53100 53200 53300 55P03 57014 58030")

// refusesRows are the server's routines whose errors are about one row whatever
// the code: a raise in PL/pgSQL or PL/Python, and a row-level security policy.
// Unlike messages, their names are not translated.
var refusesRows = []string{"exec_stmt_raise", "PLy_elog_impl", "ExecWithCheckOptions"}

// NeedsPerson reports whether err, from any statement or from a login, is
// unlikely to pass by itself.
func NeedsPerson(err error) bool {
	if _, down := errors.AsType[*net.OpError](err); down || Code(err) == "" {
		return false // of several servers, the one that is down may be the right one
	}
	v := listed(Code(err))
	return v == Denied || v == Data
}

// Untranslatable is the code for a character that the database's encoding lacks.
const Untranslatable = "22P05"

func endsConnection(pg *pgconn.PgError) bool {
	return slices.ContainsFunc([]string{pg.Severity, pg.SeverityUnlocalized}, func(s string) bool { return s == "FATAL" || s == "PANIC" })
}

// listed looks a code up. One that is not in the list was made up by a trigger.
func listed(code string) Verdict {
	if len(code) != 5 {
		return Denied
	}
	for _, key := range []string{code, code[:2]} {
		for _, r := range List {
			if slices.Contains(strings.Fields(r.Codes), key) {
				return r.Verdict
			}
		}
	}
	return Data
}
