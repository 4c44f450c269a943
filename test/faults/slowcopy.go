package main

import (
	"context"
	"time"

	"github.com/twg-io/twg/test/faults/control"
	"github.com/twg-io/twg/test/faults/schedule"
)

const (
	// slowEvery is after how many kills of a raw-first run a secondary is slow.
	slowEvery = 6
	// slowFor is several times what a host takes to record a secondary's coverage.
	slowFor = time.Second
)

// slowCopy holds up a write to the secondary table. Otherwise the rows are there
// before their coverage is, even if the host did not wait for the receipt.
func (k *killer) slowCopy(ctx context.Context) {
	isSecondary := k.is(schedule.Secondary)
	write := k.hold(ctx, "write", func(p control.Process) bool { return p.Role == copyPlugin && isSecondary(p) })
	k.hosts.note("the secondary %s is slow (before a write: %t)", copyLane, write.PID > 0)
	select {
	case <-time.After(slowFor):
	case <-ctx.Done():
	}
	k.ctl.Release(write)
}
