package typedtable

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
)

// definition is a column that twg creates.
type definition struct {
	name, typ, doc string
	notNull        bool
}

// define returns the columns that hold a column of the contract.
func (t *target) define(col sdk.Column) []definition {
	d := definition{col.Name, copyvalue.Declare(col.Type), col.Doc, !col.Nullable}
	if name := t.nanosName(col); name != "" {
		return []definition{d, {name, "smallint", "nanoseconds to add to " + col.Name, d.notNull}}
	}
	return []definition{d}
}

func (t *target) isKey(col sdk.Column) bool {
	return t.upsert && slices.Contains(t.contract.PrimaryKey, col.Name)
}

// nanosName names the column for the digits that PostgreSQL's timestamps lack, if
// col has such digits and the name is free.
func (t *target) nanosName(col sdk.Column) string {
	name := fit(col.Name, "_ns")
	if col.Type.Kind != sdk.TypeTimestamp || col.Type.Unit != sdk.Nanoseconds || t.index(name) >= 0 {
		return ""
	}
	return name
}

// index finds a column in the contract; -1 means that it has none of that name.
func (t *target) index(name string) int {
	return slices.IndexFunc(t.contract.Columns, func(c sdk.Column) bool { return c.Name == name })
}

func (d definition) String() string {
	if d.notNull {
		return quote(d.name) + " " + d.typ + " not null"
	}
	return quote(d.name) + " " + d.typ
}

func (t *target) createSQL() string {
	var defs []definition
	for _, col := range t.contract.Columns {
		defs = append(defs, t.define(col)...)
	}
	for _, o := range originColumns {
		defs = append(defs, definition{name: o.name, typ: o.typ})
	}
	return fmt.Sprintf("create table %s (%s%s);", t.name, list(defs, definition.String), t.primaryKeySQL()) +
		commentSQL("table "+t.name, t.contract.Doc) + t.commentsSQL(defs)
}

// primaryKeySQL is empty in append mode, where a key has a row for each record.
func (t *target) primaryKeySQL() string {
	if !t.upsert {
		return ""
	}
	var defs []definition
	for _, name := range t.contract.PrimaryKey {
		defs = append(defs, t.define(t.contract.Columns[t.index(name)])...)
	}
	return ", primary key (" + list(defs, func(d definition) string { return quote(d.name) }) + ")"
}

// extendSQL adds the columns that rel lacks. It is empty if there are none.
func (t *target) extendSQL(rel *relation) string {
	var defs []definition
	for _, col := range t.contract.Columns {
		if rel.column(col.Name) == nil {
			defs = append(defs, t.define(col)...)
		}
	}
	if len(defs) == 0 {
		return ""
	}
	add := func(d definition) string { return "add column if not exists " + quote(d.name) + " " + d.typ }
	return fmt.Sprintf("alter table %s %s;", t.name, list(defs, add)) + t.commentsSQL(defs)
}

func (t *target) commentsSQL(defs []definition) (sql string) {
	for _, d := range defs {
		sql += commentSQL("column "+t.name+"."+quote(d.name), d.doc)
	}
	return sql
}

func commentSQL(object, doc string) string {
	if doc == "" {
		return ""
	}
	return " comment on " + object + " is " + pgstore.Literal(doc) + ";"
}

// list spells items and puts commas between them.
func list[T any](items []T, spell func(T) string) string {
	parts := make([]string, len(items))
	for i, item := range items {
		parts[i] = spell(item)
	}
	return strings.Join(parts, ", ")
}
