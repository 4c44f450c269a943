package typedtable

import (
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk"
)

func (t *target) advise(c *column, problem, change string) string {
	return advice(c, problem, t.alterSQL(c, change))
}

func advice(c *column, problem, sql string) string {
	return fmt.Sprintf("Column %s %s. Change the contract, or run: %s", quote(c.name), problem, sql)
}

func (t *target) alterSQL(c *column, change string) string {
	return fmt.Sprintf("alter table %s alter column %s %s;", t.name, quote(c.name), change)
}

// adviseOrdinary keeps a generated column's values. A virtual one cannot lose its expression, so it is first stored.
func (t *target) adviseOrdinary(c *column, problem string) string {
	sql := t.alterSQL(c, "drop expression")
	if c.asStored != "" {
		problem += " (it is virtual, so it has to be made anew, without its checks, comment and privileges)"
		sql = fmt.Sprintf("begin; alter table %s drop column %s, add column %[2]s %s; %s commit;", t.name, quote(c.name), c.asStored, sql)
	}
	return advice(c, problem, sql)
}

func (t *target) wrongType(c *column, values, want string) string {
	if c.typ.Vector() {
		return fmt.Sprintf("Column %s is %s, which is no type for %s. Give it the type %s in the contract.", quote(c.name), c.declared, values, copyvalue.VectorValues)
	}
	if c.typ.Parsed() {
		values += " (it takes a string)"
	}
	return t.adviseType(c, fmt.Sprintf("is %s, which is no type for %s", c.declared, values), want)
}

func (t *target) adviseType(c *column, problem, want string) string {
	converted, remark := conversion(c, want)
	if problem += remark; c.hasDefault {
		problem += " (if the server cannot cast its default, begin with " + t.alterSQL(c, "drop default") + ")"
	}
	sql := t.alterSQL(c, "type "+want+" using "+converted)
	if slices.Contains([]string{"timestamptz", "timestamp", "date", "time"}, want) { // the cast depends on the session's zone
		problem += " (if its local times are those of another zone, name that instead of UTC)"
		sql = "begin; set local timezone = 'UTC'; " + sql + " commit;"
	}
	return advice(c, problem, sql)
}

// conversion is an expression for the column's values in another type, and what it assumes.
func conversion(c *column, want string) (sql, remark string) {
	switch text, number := quote(c.name)+"::text", c.typ.Category == "N"; {
	case want == "bytea": // a cast would take backslashes for escapes
		return "convert_to(" + text + ", 'UTF8')", " (for base64, write decode and 'base64' for convert_to and 'UTF8')"
	case want == "jsonb":
		return "to_jsonb(" + quote(c.name) + ")", ""
	case number && (want == "timestamptz" || want == "timestamp"):
		return "timestamptz 'epoch' + " + text + "::numeric * interval '1 seconds'", " (if its numbers count milliseconds or microseconds, write that for seconds)"
	case number && want == "date":
		return fmt.Sprintf("case when %[1]s::numeric > 99999 then %[1]s::date else date 'epoch' + %[1]s::integer end", text), " (this takes six or more digits for year, month and day, and fewer for days since 1970)"
	default:
		return text + "::" + want, ""
	}
}

// mismatch is a warning, or empty. It concerns columns that hold the contract's values,
// but whose rows from before a change of type would compare wrongly with them.
func (t *target) mismatch(col sdk.Column, have *column, decides bool) string {
	switch {
	case t.isKey(col) && col.Type.Kind == sdk.TypeUUID && have.typ.Category == "S":
		return t.adviseType(have, "is text, so a stored key may match only in lower case and with hyphens", "uuid")
	case (decides || t.isKey(col)) && col.Type.Kind == sdk.TypeTimestamp && !col.Type.Local && have.typ.OID == pgtype.TimestampOID:
		return t.adviseType(have, "has no zone and is taken for UTC, so updates can go wrong if it holds local times", "timestamptz")
	}
	return ""
}
