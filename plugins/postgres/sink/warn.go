package sink

import (
	"context"
	"fmt"
	"log/slog"
)

func (c *config) warnOnce(ctx context.Context, o *opened) {
	if _, known := c.found.Swap(o.name, true); !known {
		c.warnOfNamesake(ctx, o)
		o.warnOfDomain()
	}
}

// warnOfDomain does not refuse: such a table works until rows have to be staged.
func (o *opened) warnOfDomain() {
	if o.table != nil && o.table.UnfilledDomain != "" {
		slog.Warn(fmt.Sprintf("column %q of %s has a domain that is not null; give the column a default. "+
			"Until then it gets nulls unless a trigger fills it, and a row that is refused or repeated stops the sink", o.table.UnfilledDomain, o.name))
	}
}

// warnOfNamesake does not refuse: roles with a schema each may mean to share a table's name.
func (c *config) warnOfNamesake(ctx context.Context, o *opened) {
	if len(c.name) > 1 {
		return
	}
	defer c.dial.Watch(ctx, o.conn)()
	if other, err := o.store.Namesake(ctx, o.conn, c.name[0]); err == nil && other != "" {
		slog.Warn(fmt.Sprintf("the search path leads to %s, which starts without positions. If this sink wrote to %s until now, write table = %[2]q", o.name, other))
	}
}
