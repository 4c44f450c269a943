package typedtable

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

// Types such as ltree and hstore reject a text with a syntax error, an internal one
// and the like. A broken trigger or server has the same codes, so a row's values are
// tried alone before it is blamed.

var errUnparsed = errors.New("the server may be unable to parse a value")

func (t *target) parses() bool {
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.typ.Parsed() })
}

func mayBeUnparsed(err error, targets ...*target) bool {
	return verdict.Of(err) == verdict.Denied && slices.ContainsFunc(targets, (*target).parses)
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
	values := splitFields(nil, fields)
	if err := s.parse(ctx, r.target, make([][]byte, len(values))); err != nil { // the type itself is in trouble
		return err
	}
	if err := s.parse(ctx, r.target, values); verdict.Of(err) == verdict.Denied {
		return fmt.Errorf("%w: %w", errUnparsed, err)
	} else if err != nil {
		return err
	}
	return cause
}

func (s *sieve) parse(ctx context.Context, t *target, values [][]byte) error {
	b := &pgconn.Batch{}
	b.ExecParams(undoSQL, nil, nil, nil, nil)
	b.ExecParams(fmt.Sprintf("select %s from %s s", fieldsOf("s", t.fields), t.parametersSQL()), values, nil, binaryFormat, nil)
	return s.w.conn.PgConn().ExecBatch(ctx, b).Close()
}
