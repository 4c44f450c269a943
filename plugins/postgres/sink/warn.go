package sink

import (
	"context"
	"fmt"
	"log/slog"
)

// warnOfNamesake does not refuse: roles with a schema each may mean to share a table's name.
func (c *config) warnOfNamesake(ctx context.Context, o *opened) {
	if _, known := c.found.Swap(o.name, true); known || len(c.name) > 1 {
		return
	}
	defer c.dial.Watch(ctx, o.conn)()
	if other, err := o.store.Namesake(ctx, o.conn, c.name[0]); err == nil && other != "" {
		slog.Warn(fmt.Sprintf("the search path leads to %s, which starts without positions. If this sink wrote to %s until now, write table = %[2]q", o.name, other))
	}
}
