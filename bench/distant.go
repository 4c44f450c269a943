package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	distantRow = "distant-postgres"
	// distance is a round trip to a server in a neighbouring region.
	distance = 20 * time.Millisecond
)

// distantSettings have twg's defaults first.
var distantSettings = []distantTable{
	{name: "defaults"},
	{name: "one connection", setting: "connections = 1"},
	{name: "two connections", setting: "connections = 2"},
}

// distantTable is a raw table that twg reaches through a relay.
type distantTable struct {
	rawTable
	name, setting, address string
}

func (d distantTable) sink(t task) string {
	return strings.NewReplacer(d.database.server.Addr(), d.address, "config {\n", "config {\n      "+d.setting+"\n").Replace(d.rawTable.sink(t))
}

func (h *harness) distantPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	r, err := startRelay(ctx, h.database.server.Addr(), distance)
	if err != nil {
		return nil, err
	}
	defer r.close()
	s, order := sample{}, slices.Clone(distantSettings)
	if swap {
		slices.Reverse(order)
	}
	for _, table := range order {
		table.database, table.address = h.database, r.address()
		o, err := h.runOnce(ctx, twg, table, c.topic)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", table.name, err)
		}
		s[table.name] = o.rowsPerSecond
	}
	return s, nil
}

func concludeDistant(s *scenario) {
	defaults := distantSettings[0].name
	s.show("rows/s", defaults)
	for _, fewer := range distantSettings[1:] {
		s.show("rows/s", fewer.name)
		s.judge(atLeast("defaults against "+fewer.name, s.ratio(defaults, fewer.name), 1))
	}
}
