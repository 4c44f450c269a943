package typedtable

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

const (
	invalidText           = "22P02"
	restrictViolation     = "23001"
	foreignKeyViolation   = "23503"
	insufficientPrivilege = "42501"
	lockNotAvailable      = "55P03"
	queryCanceled         = "57014"
)

var (
	// ErrAltered asks for another attempt, after Forget.
	ErrAltered = errors.New("a table has changed since it was examined")
	// ErrNeedsWhole is about a batch without the payloads of its clean rows.
	ErrNeedsWhole = errors.New("the table refuses a row, and the sink needs the whole record to keep it")
)

// Refuses reports that err is the fault of some row, which Way.Careful will find.
func Refuses(err error) bool {
	_, misfit := errors.AsType[*misfitError](err)
	v := verdict.Of(err)
	return misfit || errors.Is(err, errUnparsed) || v == verdict.Data || v == verdict.Exists
}

// byForeignKey reports a refusal that another row may lift. From PostgreSQL 18 on, restrict has its own code.
func byForeignKey(err error) bool {
	code := verdict.Code(err)
	return code == foreignKeyViolation || code == restrictViolation
}

// explain recognizes the failure of pinSQL. A value with the same words may be
// quoted in an error too, but that error is about a COPY or a parameter.
func explain(err error) error {
	if pg := serverError(err); pg.Code == invalidText && pg.Where == "" && strings.HasPrefix(pg.Routine, "pg_strtoint") && strings.Contains(pg.Message, wordAltered) {
		return ErrAltered
	}
	return err
}

// serverError is empty if err is not the server's.
func serverError(err error) *pgconn.PgError {
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok {
		return pg
	}
	return &pgconn.PgError{}
}
