package typedtable

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

// Types such as ltree and hstore reject a text with a syntax error or an internal one.
// A broken trigger or server has the same codes, so a row's values are tried alone
// before it is blamed.

var errUnparsed = errors.New("the server may be unable to parse a value")

func (t *target) parses() bool {
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.typ.Parsed() })
}

func mayBeUnparsed(err error, targets ...*target) bool {
	code := verdict.Code(err)
	return (code == syntaxError || code == internalError) && slices.ContainsFunc(targets, (*target).parses)
}

// suspect has rows written carefully if one of their values may have caused err.
func (k *work) suspect(err error) error {
	if mayBeUnparsed(err, k.targets...) {
		return fmt.Errorf("%w: %w", errUnparsed, err)
	}
	return err
}

// blame makes the failure of r's statement a refusal if its values cause it without the table.
func (s *sieve) blame(ctx context.Context, r row, cause error) error {
	if !mayBeUnparsed(cause, r.target) {
		return cause
	}
	fields, err := r.appendTo(nil)
	if err != nil {
		return err
	}
	b := &pgconn.Batch{}
	b.ExecParams(undoSQL, nil, nil, nil, nil)
	b.ExecParams(r.target.parseSQL(), splitFields(nil, fields), nil, binaryFormat, nil)
	if err := s.w.conn.PgConn().ExecBatch(ctx, b).Close(); verdict.Code(err) == verdict.Code(cause) {
		return fmt.Errorf("%w: %w", errUnparsed, cause)
	} else if err != nil {
		return err
	}
	return cause
}

func (t *target) parseSQL() string {
	return fmt.Sprintf("select %s from %s s", fieldsOf("s", t.fields), t.parametersSQL())
}
