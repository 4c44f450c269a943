package typedtable

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/sdk"
)

// Statements call their input s and the table t. The input is either the staging
// table or one row of parameters.

// input is a column of s.
type input struct{ name, typ string }

// inputs have neither domains nor modifiers: a row that deletes is mostly nulls.
func (t *target) inputs() (out []input) {
	for _, f := range t.written() {
		in := input{f.quoted(), f.typ.Name}
		if f.typ.Parsed() {
			in.typ = "text"
		}
		out = append(out, in)
	}
	if t.upsert {
		out = append(out, input{"_twg_delete", "boolean"}, input{"_twg_unchanged", "bytea"}, input{"_twg_unchanged_fields", "text"})
	}
	return out
}

func (t *target) parametersSQL() string {
	n := 0
	return "(select " + list(t.inputs(), func(in input) string {
		n++
		return fmt.Sprintf("$%d::%s as %s", n, in.typ, in.name)
	}) + ")"
}

func (f field) quoted() string { return quote(f.name) }

// of spells the field of a row in its base type.
func (f field) of(alias string) string { return alias + "." + f.quoted() + "::" + f.typ.Name }

func fieldsOf(alias string, fields []field) string {
	return list(fields, func(f field) string { return f.of(alias) })
}

// putSQL writes the rows of source that do not delete.
func (t *target) putSQL(source string) string {
	return t.insertSQL(fieldsOf("s", t.written()), source, "")
}

// patchSQL is putSQL for rows that may leave columns unchanged. The old values are
// looked up first, because constraints are checked before a conflict is found.
func (t *target) patchSQL(source string) string {
	values := list(t.written(), func(f field) string {
		if f.encode == nil { // an origin
			return f.of("s")
		}
		return fmt.Sprintf("case get_bit(s._twg_unchanged, %d) when 1 then %s else %s end", f.source, f.of("o"), t.mergedSQL(f, "o"))
	})
	return t.insertSQL(values, source, fmt.Sprintf(" left join lateral (select * from %s t where s._twg_unchanged is not null and %s for no key update) o on true", t.name, t.sameKeySQL()))
}

// mergedSQL is the new value of f, with the unchanged fields that the row old has in it.
func (t *target) mergedSQL(f field, old string) string {
	if f.source != len(t.contract.Columns)-1 || t.contract.Columns[f.source].Type.Kind != sdk.TypeJSON {
		return f.of("s")
	}
	return fmt.Sprintf(`coalesce(case when s._twg_unchanged_fields is null then null when jsonb_typeof(%[2]s::jsonb) = 'object' then
		(select coalesce(%[1]s::jsonb, '{}') || jsonb_object_agg(m.key, m.value) from jsonb_each(%[2]s::jsonb) m
			where s._twg_unchanged_fields::jsonb ? m.key)::%[3]s end, %[1]s)`, f.of("s"), f.of(old), f.typ.Name)
}

func (t *target) insertSQL(values, source, join string) string {
	sql := fmt.Sprintf("insert into %s as t (%s) overriding system value select %s from %s s%s", t.name, list(t.written(), field.quoted), values, source, join)
	if !t.upsert {
		return sql
	}
	sql += fmt.Sprintf(" where not s._twg_delete on conflict (%s) do %s", list(t.keys, field.quoted), t.updateSQL())
	if t.rel.mayDrop {
		return t.droppedSQL(sql, source)
	}
	return sql
}

func (t *target) updateSQL() string {
	rest := slices.DeleteFunc(t.written(), func(f field) bool {
		return slices.ContainsFunc(t.keys, func(k field) bool { return k.column == f.column })
	})
	if len(rest) == 0 {
		return "nothing"
	}
	return "update set " + list(rest, func(f field) string { return f.quoted() + " = excluded." + f.quoted() }) + " where " + t.winsSQL("excluded")
}

func (t *target) removeSQL(source string) string {
	return fmt.Sprintf("delete from %s t using %s s where s._twg_delete and %s and %s", t.name, source, t.sameKeySQL(), t.winsSQL("s"))
}

func (t *target) sameKeySQL() string {
	tests := make([]string, len(t.keys))
	for i, f := range t.keys {
		tests[i] = f.of("t") + " " + cmp.Or(f.equals, "=") + " " + f.of("s") + f.collate
	}
	return strings.Join(tests, " and ")
}

// winsSQL is true if a new row replaces the one that the table has.
func (t *target) winsSQL(alias string) string {
	follows := "true"
	if t.tracked {
		follows = fmt.Sprintf(`case when (t._twg_partition, t._twg_topic, t._twg_incarnation, t._twg_cluster) = (%[1]s._twg_partition, %[1]s._twg_topic, %[1]s._twg_incarnation, %[1]s._twg_cluster)
			then %[1]s._twg_position >= t._twg_position
			when %[1]s._twg_timestamp_ms = t._twg_timestamp_ms then not (%[2]s)
			else %[1]s._twg_timestamp_ms > t._twg_timestamp_ms end is not false`, alias, begunAnewSQL(alias))
	}
	if len(t.eventTime) == 0 {
		return follows
	}
	return fmt.Sprintf("case when (%[1]s) > (%[2]s) then true when (%[1]s) < (%[2]s) then false else %[3]s end", fieldsOf(alias, t.eventTime), fieldsOf("t", t.eventTime), follows)
}

// begunAnewSQL is true if the table's row is of a later beginning of the new row's stream.
func begunAnewSQL(alias string) string {
	const suffix = `'~([1-9][0-9]{0,8})$'`
	return fmt.Sprintf(`case when strpos(t._twg_incarnation, '~') = 0 then false
		else (t._twg_partition, t._twg_topic, t._twg_cluster, regexp_replace(t._twg_incarnation, %[2]s, ''))
				= (%[1]s._twg_partition, %[1]s._twg_topic, %[1]s._twg_cluster, regexp_replace(%[1]s._twg_incarnation, %[2]s, ''))
			and substring(t._twg_incarnation from %[2]s)::integer > coalesce(substring(%[1]s._twg_incarnation from %[2]s)::integer, 0) end`, alias, suffix)
}
