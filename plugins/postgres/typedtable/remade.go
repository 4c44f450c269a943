package typedtable

import (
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
