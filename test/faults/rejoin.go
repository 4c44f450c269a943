package main

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/test/faults/control"
	"github.com/twg-io/twg/test/faults/tap"
)

// joins can keep a host's requests to join the group from the broker.
type joins struct{ held atomic.Pointer[joinHold] }

type joinHold struct {
	of       func() []control.Process
	reached  func()
	released chan struct{}
}

// hold stops the requests of some processes until release. reached is closed at the first.
func (j *joins) hold(of func() []control.Process) (reached <-chan struct{}) {
	c := make(chan struct{})
	j.held.Store(&joinHold{of, sync.OnceFunc(func() { close(c) }), make(chan struct{})})
	return c
}

func (j *joins) release() {
	if h := j.held.Swap(nil); h != nil {
		close(h.released)
	}
}

// pass returns when the broker may have the request.
func (j *joins) pass(q tap.Request) {
	if h := j.held.Load(); h != nil && clientOf(q.Peer, h.of()) != 0 {
		h.reached()
		<-h.released
	}
}

// startRebalance starts a successor, and returns when the old host asks to join
// the group again. If it falls asleep now, no heartbeat will tell it of its eviction.
func (k *killer) startRebalance(ctx context.Context, old *hostProcess) error {
	reached := k.joins.hold(func() []control.Process { return k.pluginsOf(old) })
	ctx, cancel := context.WithTimeout(ctx, progressWithin)
	defer cancel()
	k.awaitStableGroup(ctx, reached)
	if err := k.hosts.start(); err != nil {
		return err
	}
	select {
	case <-reached:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: process %d did not join again when another host came", errStalled, old.pid)
	}
}

// awaitStableGroup keeps a new member out of a rebalance that the others have already joined.
func (k *killer) awaitStableGroup(ctx context.Context, giveUp <-chan struct{}) {
	for ctx.Err() == nil {
		if groups, err := k.watch.adm.DescribeGroups(ctx, groupName); err == nil && groups[groupName].State == "Stable" {
			return
		}
		select {
		case <-giveUp:
			return
		case <-time.After(sampleEvery):
		}
	}
}

func (k *killer) pluginsOf(h *hostProcess) []control.Process {
	return k.ctl.Live(func(p control.Process) bool { return p.Parent == h.pid })
}
