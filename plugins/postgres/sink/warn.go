package sink

import (
	"context"
	"fmt"
	"log/slog"
)

func (c *config) warnOnce(ctx context.Context, o *opened) {
	if _, known := c.found.Swap(o.name, true); !known {
		defer c.dial.Watch(ctx, o.conn)()
		c.warnOfNamesake(ctx, o)
		o.warnOfDomain(ctx)
		o.warnOfDeferrableKey(ctx)
	}
}

// warnOfDeferrableKey does not refuse: such a table works until rows have to be staged.
func (o *opened) warnOfDeferrableKey(ctx context.Context) {
	if o.table == nil {
		return
	}
	if remedy, _ := o.table.DeferrableKeyRemedy(ctx, o.conn); remedy != "" {
		slog.Warn(fmt.Sprintf("%s has a deferrable key on _twg_record_id, so a row that is refused or repeated stops the sink. "+
			"Another key keeps that column unique; run: %s", o.name, remedy))
	}
}

// warnOfDomain does not refuse: such a table works until rows have to be staged.
func (o *opened) warnOfDomain(ctx context.Context) {
	if o.table == nil {
		return
	}
	if column, _ := o.table.UnfilledDomain(ctx, o.conn); column != "" {
		slog.Warn(fmt.Sprintf("column %q of %s has a domain that takes no null; give the column a default. "+
			"Until then it gets nulls unless a trigger fills it, and a row that is refused or repeated stops the sink", column, o.name))
	}
}

// warnOfNamesake does not refuse: roles with a schema each may mean to share a table's name.
func (c *config) warnOfNamesake(ctx context.Context, o *opened) {
	if len(c.name) > 1 {
		return
	}
	if other, err := o.store.Namesake(ctx, o.conn, c.name[0]); err == nil && other != "" {
		slog.Warn(fmt.Sprintf("the search path leads to %s, which starts without positions. If this sink wrote to %s until now, write table = %[2]q", o.name, other))
	}
}
