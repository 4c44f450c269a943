package typedtable

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
)

// A renamed table or column looks like a missing one, and making it anew splits the
// rows or values between two names.

func (t *target) warnOfNewTable() {
	slog.Warn(`a table is missing beside its refused records. If it was dropped or renamed, the new one does not get its rows: see "Filling a table anew" in docs/plugins/postgres-typed.md`, "table", t.name)
}

// replacedSQL notes which table has a name, and tells if another had it. As with a
// sighting, a note that came from a dump does not count.
const replacedSQL = `with noted as (insert into {targets} as t values ($1, $2, txid_current() % 4294967296)
		on conflict (target) do update set table_oid = excluded.table_oid, file = excluded.file
		where t.table_oid <> excluded.table_oid or t.file::text <> t.xmin::text)
	select exists (select from {targets} where target = $1 and table_oid <> $2 and file::text = xmin::text)`

// warnIfReplaced does not refuse the table, since a swap under a lock loses nothing.
func (w *Writer) warnIfReplaced(ctx context.Context, t *target) error {
	var replaced bool
	err := w.conn.QueryRow(ctx, w.store.Expand(replacedSQL), "typed table "+t.name, t.rel.oid).Scan(&replaced)
	if replaced && !t.made {
		slog.Warn(`another table has taken this one's name. Rows that the former got after it was copied are not written again: compare the two before you drop it, or see "Filling a table anew" in docs/plugins/postgres-typed.md`, "table", t.name)
	}
	return err
}

// renameHint is empty unless rel both lacks columns of the contract and has others.
func (t *target) renameHint(rel *relation) string {
	var missing, own, foreign []string
	for _, col := range t.contract.Columns {
		own = append(own, col.Name, t.nanosName(col))
		if rel.column(col.Name) == nil {
			missing = append(missing, col.Name)
		}
	}
	for _, c := range rel.columns {
		if !c.generated && !c.hasDefault && !strings.HasPrefix(c.name, "_twg_") && !slices.Contains(own, c.name) {
			foreign = append(foreign, c.name)
		}
	}
	if len(missing) == 0 || len(foreign) == 0 {
		return ""
	}
	return fmt.Sprintf("adding %s to table %s, beside %s, which the contract does not fill. If a column was renamed, give it the same name in both",
		list(missing, quote), t.name, list(foreign, quote))
}
