package sink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
)

const (
	// perCore is how many connections one of our cores keeps busy. A row costs the server
	// twice what it costs twg, and a connection also waits for the network and the disk.
	perCore = 2
	// mostByDefault bounds the memory, and the share of a server, that nobody asked for.
	mostByDefault = 4
	// leftToOthers is how many connections must stay free. The store, replays and
	// other sinks cannot do without theirs.
	leftToOthers = 16
)

// cores is noted before the program lowers GOMAXPROCS.
var cores = runtime.GOMAXPROCS(0)

// mostConnections is how many may write at once.
func (s Settings) mostConnections() int {
	return cmp.Or(s.Connections, min(perCore*cores, mostByDefault))
}

// asSecondary returns the settings of a live secondary, which adds no connections by itself.
func (s Settings) asSecondary() Settings {
	s.Connections = max(s.Connections, 1)
	return s
}

// family is the same for topics whose rows may replace each other. Only those need one
// connection to keep their order of arrival.
func (c *config) family(topic string) string {
	if c.typed != nil && c.typed.Upsert {
		return c.typed.Family(topic)
	}
	return topic
}

// openSeveral opens n connections or none. The first tries the tables for all. A rebuild shares
// its server with a live session that has n too, so at a full one it makes do with fewer.
func (c *config) openSeveral(ctx context.Context, n int, rebuilds bool) (conns []*opened, _ error) {
	open, further := c.openToWrite, c
	if rebuilds {
		further = c.whenFull(func() bool { return true })
	}
	for ; len(conns) < n; open = further.open {
		o, err := open(ctx)
		if errors.Is(err, pgdial.ErrGivenUp) {
			slog.Info("rebuilding with fewer connections", "reason", err)
			return keep(conns, max(len(conns)-1, 1)), nil // one is left to the store
		} else if err != nil {
			return keep(conns, 0), err
		}
		conns = append(conns, o)
	}
	return conns, nil
}

// keep closes all but the first n.
func keep(conns []*opened, n int) []*opened {
	for _, o := range conns[n:] {
		pgdial.Discard(o.conn)
	}
	return conns[:n]
}

// openExtra makes one attempt at a connection that the sink can do without.
func (c *config) openExtra(ctx context.Context) *opened {
	ctx, cancel := context.WithTimeout(ctx, c.set.ConnectTimeout)
	defer cancel()
	conn, err := c.dial.Extra(ctx, leftToOthers)
	if err == nil {
		o := &opened{conn: conn}
		if err = c.prepare(ctx, o); err == nil {
			err = o.checkIndependent(ctx)
		}
		if err == nil {
			return o
		}
		pgdial.Discard(conn)
	}
	if !errors.Is(ctx.Err(), context.Canceled) {
		slog.Info("writing without another connection", "reason", err)
	}
	return nil
}

// checkIndependent fails if rows on one connection could need rows that are still queued for another.
func (o *opened) checkIndependent(ctx context.Context) error {
	if o.typed == nil {
		return nil
	}
	table, err := o.typed.Referencing(ctx)
	if table != "" {
		return fmt.Errorf("table %s has a foreign key to one that this sink may write", table)
	}
	return err
}
