package typedtable

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk"
)

// target is a contract bound to a table as it was when one connection opened it.
type target struct {
	name, refused, deleted string // qualified and quoted
	stored                 string // the table's name alone
	contract               *sdk.Contract
	upsert, remembers      bool

	made       bool // when it was opened
	rel        *relation
	refusedOID uint32
	// fields hold the contract's values; keys and eventTime are among them.
	fields, keys, eventTime []field
	// origins are those of originColumns that the table has.
	origins []field
	// tracked says that rows have their stream, position and timestamp.
	tracked bool
	// ownColumns says that the table has columns which only a delete resets.
	ownColumns bool
	cascades   cascades // none unless upsert
	// put, patch and remove name the prepared statements for one row.
	put, patch, remove string
}

// field is a column that gets values.
type field struct {
	*column
	// source is an index into the contract's columns, or into originColumns.
	source int
	encode copyvalue.Encoder
}

func namesOf(fields []field) (names []string) {
	for _, f := range fields {
		names = append(names, f.name)
	}
	return names
}

func (c Config) newTarget(r route) *target {
	p, names := c.Pattern, c.Pattern.names(r)
	return &target{name: p.qualify(names[0]), refused: p.qualify(names[1]), deleted: p.qualify(names[2]), stored: names[0],
		contract: c.contract(r.contract), upsert: c.Upsert, remembers: c.RememberDeletes}
}

// bind chooses encoders for the types that rel has, or says all that is in the way.
func (t *target) bind(rel *relation) error {
	t.rel = rel
	var problems []string
	for i, col := range t.contract.Columns {
		problems = append(problems, t.bindColumn(i, col)...)
	}
	problems = slices.Concat(problems, t.bindOrigins(), t.unfilled())
	t.ownColumns = len(t.unwritten()) > 0
	if len(problems) > 0 {
		return sdk.Errorf(sdk.KindFatal, "", "it does not fit contract %q, and twg changes no column. %s", t.contract.Name, strings.Join(problems, " "))
	}
	return nil
}

func (t *target) bindColumn(i int, col sdk.Column) (problems []string) {
	have, decides := t.rel.column(col.Name), t.upsert && col.Name == t.contract.EventTime
	if have.generated {
		if t.isKey(col) || decides {
			return []string{t.advise(have, "is generated, but decides which row is replaced", "drop expression")}
		}
		return nil
	}
	f := field{have, i, copyvalue.For(col.Type, have.typ)}
	if f.encode == nil || decides && !keepsOrder(col.Type, have.typ) {
		return []string{t.wrongType(have, col.Type.String(), copyvalue.Declare(col.Type))}
	}
	f.encode = copyvalue.ForEncoding(f.encode, t.rel.encoding, col, have.typ)
	if col.Nullable && have.notNull {
		slog.Warn(t.advise(have, "is not null, so records without it will be refused", "drop not null"))
	}
	if have.typ.Narrower(col.Type) {
		slog.Warn(t.advise(have, fmt.Sprintf("is %s, so some values of %s will be refused", have.declared, col.Type), "type "+have.typ.Widened(col.Type)))
	}
	if warning := t.mismatch(col, have, decides); warning != "" {
		slog.Warn(warning)
	}
	t.add(t.withNanos(col, f), t.isKey(col), decides)
	return nil
}

// keepsOrder is false where times or numbers would be compared as text.
func keepsOrder(from sdk.Type, to copyvalue.Type) bool {
	return from.Kind == sdk.TypeString || strings.ContainsAny(to.Category, "DN")
}

func (t *target) withNanos(col sdk.Column, f field) []field {
	nanos := t.rel.column(t.nanosName(col))
	if nanos == nil || nanos.typ.OID != pgtype.Int2OID || f.typ.OID != pgtype.TimestampOID && f.typ.OID != pgtype.TimestamptzOID {
		return []field{f}
	}
	return []field{{f.column, f.source, copyvalue.Micros(f.typ)}, {nanos, f.source, copyvalue.Nanos}}
}

func (t *target) add(fields []field, key, eventTime bool) {
	t.fields = append(t.fields, fields...)
	if key {
		t.keys = append(t.keys, fields...)
	}
	if eventTime {
		t.eventTime = fields
	}
}

func (t *target) bindOrigins() (problems []string) {
	t.tracked = true
	for i, o := range originColumns {
		switch have := t.rel.column(o.name); {
		case have == nil:
			t.tracked = t.tracked && i == originID
		case have.typ.Name != o.typ:
			problems = append(problems, t.wrongType(have, o.typ, o.typ))
		default:
			t.origins = append(t.origins, field{column: have, source: i})
		}
	}
	return problems
}

// unfilled finds the columns for whose sake every row would be refused.
func (t *target) unfilled() (problems []string) {
	for _, c := range t.unwritten() {
		if c.notNull && !c.hasDefault && !t.rel.triggered {
			problems = append(problems, t.advise(&c, "is not null, has no default and is not in the contract", "drop not null"))
		}
	}
	return problems
}

// unwritten are the columns that are neither twg's nor generated.
func (t *target) unwritten() []column {
	written := namesOf(t.written())
	return slices.DeleteFunc(slices.Clone(t.rel.columns), func(c column) bool {
		return c.generated || t.index(c.name) >= 0 || slices.Contains(written, c.name)
	})
}

func (t *target) written() []field { return slices.Concat(t.fields, t.origins) }
