package typedtable

import (
	"context"
	"slices"

	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/sdk"
)

// checkDomains makes no exception for a table with triggers: INSERT checks a domain before they run.
func (w *Writer) checkDomains(ctx context.Context, t *target) error {
	own := t.unwritten()
	if len(own) == 0 {
		return nil
	}
	name, err := rawtable.UnfilledDomain(ctx, w.conn, t.rel.oid, func(name string) bool {
		return slices.ContainsFunc(own, func(c column) bool { return c.name == name })
	})
	if name == "" {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "column %s has the domain %s, which takes no null; give the column a default, or add it to contract %q",
		quote(name), t.rel.column(name).declared, t.contract.Name)
}
