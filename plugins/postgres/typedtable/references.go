package typedtable

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
)

// referencesSQL lists the foreign keys within a schema. A partition stands for its table.
const referencesSQL = `select child.relname::text, parent.relname::text from pg_constraint k
	join pg_class child on child.oid = coalesce(pg_partition_root(k.conrelid), k.conrelid)
	join pg_class parent on parent.oid = coalesce(pg_partition_root(k.confrelid), k.confrelid)
	join pg_namespace n on n.oid = child.relnamespace and n.oid = parent.relnamespace
	where k.contype = 'f' and n.nspname = $1`

// Referencing names a table of the sink that has a foreign key to one of the sink's
// tables, or is empty. Its rows need their parents in the same or an earlier transaction.
func (w *Writer) Referencing(ctx context.Context) (table string, _ error) {
	rows, err := w.conn.Query(ctx, referencesSQL, pgx.QueryExecModeExec, w.cfg.Pattern.Schema)
	if err != nil {
		return "", err
	}
	mayWrite := w.cfg.mayWrite()
	var child, parent string
	_, err = pgx.ForEachRow(rows, []any{&child, &parent}, func() error {
		if mayWrite(child) && mayWrite(parent) {
			table = child
		}
		return nil
	})
	return table, err
}

var hashed = regexp.MustCompile(`_[0-9a-f]{8}$`)

// isShortened reports whether fit may have made a name.
func isShortened(name string) bool {
	return len(name) > maxName-utf8.UTFMax && hashed.MatchString(name)
}

// mayWrite tells by its name whether a table can get rows, from topics yet unknown too.
func (c Config) mayWrite() func(table string) bool {
	if !c.Pattern.byTopic() {
		known := c.Tables()
		return func(table string) bool { return slices.Contains(known, table) }
	}
	name := strings.NewReplacer(`\{topic\}`, ".*", `\{contract\}`, ".*").Replace(regexp.QuoteMeta(c.Pattern.Table))
	fits := regexp.MustCompile("^" + name + "$")
	return func(table string) bool { return fits.MatchString(table) || isShortened(table) }
}
