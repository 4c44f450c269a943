package typedtable

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A trigger that returns null drops a row without an error. In append mode the count
// of written rows shows that. An upsert also passes over outdated rows, so where there
// may be such a trigger, its statement returns the rows that were dropped.

// dropped judges the answer to a statement that was given n rows.
func (t *target) dropped(tag pgconn.CommandTag, n int) bool {
	if t.upsert {
		return tag.Select() && tag.RowsAffected() > 0
	}
	return tag.RowsAffected() != int64(n)
}

// droppedSQL runs an upsert, and selects the rows of source that it did not write
// although the table has neither a newer row nor their values.
func (t *target) droppedSQL(upsert, source string) string {
	return fmt.Sprintf(`with written as (%[1]s returning %[2]s),
		passed as materialized (select * from %[3]s s where not s._twg_delete
			and (select count(*) from written) < (select count(*) from %[3]s s where not s._twg_delete)
			and not exists (select from written t where %[4]s))
		select from passed s where not exists (select from %[5]s t where %[4]s and
			case when not (%[6]s) then true when %[7]s then %[8]s end)%[9]s`,
		upsert, list(t.marks(), field.quoted), source, t.sameKeySQL(), t.name, t.winsSQL("s"), t.sameValuesSQL(), setSkippedSQL, t.undoneSQL(source))
}

// marks are the fields that tell which record a row is of.
func (t *target) marks() []field {
	return slices.Concat(t.keys, slices.DeleteFunc(slices.Clone(t.origins), func(f field) bool { return f.name != "_twg_position" }))
}

// undoneSQL selects nothing. It notices a trigger that skips an update by returning the old row.
func (t *target) undoneSQL(source string) string {
	if !t.tracked {
		return ""
	}
	return fmt.Sprintf(" union all select where case when exists (select %s from written t except select %s from %s s) then not %s end",
		fieldsOf("t", t.marks()), fieldsOf("s", t.marks()), source, setSkippedSQL)
}

// skippedSetting is on for the rest of a transaction once a trigger has skipped an
// update that would have changed no value. That row keeps its earlier position.
const (
	skippedSetting = "twg.skipped_update"
	setSkippedSQL  = "(set_config('" + skippedSetting + "', 'on', true) = 'on')"
)

func (w *Writer) skippedUpdate(ctx context.Context, t *target) (skipped bool, err error) {
	if t.rel.mayDrop {
		err = w.conn.QueryRow(ctx, "select current_setting($1, true) is not distinct from 'on'", skippedSetting).Scan(&skipped)
	}
	return skipped, err
}

// sameValuesSQL compares all but numbers as text, because some types have no equality.
func (t *target) sameValuesSQL() string {
	tests := make([]string, len(t.fields))
	for i, f := range t.fields {
		cast := "::text"
		if f.typ.Category == "N" {
			cast = ""
		}
		tests[i] = fmt.Sprintf("(get_bit(s._twg_unchanged, %d) = 1 or %s is not distinct from %s)", f.source, f.of("t")+cast, t.mergedSQL(f, "t")+cast)
	}
	return strings.Join(tests, " and ")
}
