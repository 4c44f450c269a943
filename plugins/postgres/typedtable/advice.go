package typedtable

import (
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"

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

func (t *target) wrongType(c *column, values, want string) string {
	return t.adviseType(c, fmt.Sprintf("is %s, which is no type for %s", c.declared, values), want)
}

func (t *target) adviseType(c *column, problem, want string) string {
	converted := quote(c.name) + "::text::" + want
	switch want {
	case "bytea": // a cast would take backslashes for escapes
		converted, problem = "convert_to("+quote(c.name)+"::text, 'UTF8')", problem+" (for base64, write decode and 'base64' for convert_to and 'UTF8')"
	case "timestamptz", "timestamp":
		if c.typ.Category == "N" {
			converted, problem = "timestamptz 'epoch' + ("+quote(c.name)+"::text::numeric || ' seconds')::interval", problem+" (if its numbers count milliseconds or microseconds, write that for seconds)"
		}
	case "jsonb":
		converted = "to_jsonb(" + quote(c.name) + ")"
	}
	sql := t.alterSQL(c, "type "+want+" using "+converted)
	if slices.Contains([]string{"timestamptz", "timestamp", "date", "time"}, want) { // the cast depends on the session's zone
		problem += " (if its local times are those of another zone, name that instead of UTC)"
		sql = "begin; set local timezone = 'UTC'; " + sql + " commit;"
	}
	return advice(c, problem, sql)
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
