package main

import (
	"context"
	"syscall"
	"time"

	"github.com/twg-io/twg/test/faults/control"
	"github.com/twg-io/twg/test/faults/schedule"
)

// besideFor is how long the sleeper runs beside its successor.
const besideFor = 2 * time.Second

// zombie puts a host and its plugins to sleep, lets a second host take over,
// wakes the first, which believes that it still owns its streams, and ends it
// (with SIGKILL or, gracefully, SIGTERM) after the two have run side by side.
// From then on the second is the host of the run. One that has fallen asleep
// inRebalance wakes after the second was killed, and beside a third.
func (k *killer) zombie(ctx context.Context, gracefully, inRebalance bool) error {
	if err := k.owns(ctx); err != nil {
		return err
	}
	old := k.hosts.now()
	if inRebalance {
		if err := k.startRebalance(ctx, old); err != nil {
			k.joins.release()
			return err
		}
	}
	var write, successor control.Reached
	if k.wakeEarly { // one that is idle when it falls asleep has nothing to be fenced
		write = k.hold(ctx, "write", k.is(schedule.Sink))
	}
	plugins := k.pluginsOf(old)
	k.hosts.note("process %d goes to sleep (before a write: %t)", old.pid, write.PID > 0)
	old.signal(syscall.SIGSTOP)
	signalAll(plugins, syscall.SIGSTOP)
	at, err := k.watch.lastWritten(ctx)
	if err == nil && !inRebalance {
		err = k.hosts.start()
	}
	switch {
	case err != nil:
	case k.wakeEarly: // what the sleeper still has to write, nobody else has written
		successor, err = k.hold(ctx, "acquire", k.is(schedule.Sink)), ctx.Err()
	default:
		err = k.progress(ctx, at, "a second host took over")
	}
	if err == nil && inRebalance { // the sleeper is to get its own partitions back
		k.killHost(k.hosts.now())
		err = k.revive()
	}
	k.hosts.note("process %d wakes", old.pid)
	k.joins.release()
	k.ctl.Release(write)
	signalAll(plugins, syscall.SIGCONT)
	old.signal(syscall.SIGCONT)
	if successor.PID > 0 {
		k.idle(ctx, besideFor)
		k.hosts.now().losesPlugin()
		_ = syscall.Kill(successor.PID, syscall.SIGKILL)
	}
	if err == nil {
		err = k.beside(ctx, old)
	}
	if gracefully && err == nil && !k.named {
		if how := old.stop(ctx); how != "" {
			k.problem("stop", "%s; see host.log", how)
		}
	}
	k.killHost(old)
	if err != nil {
		return err
	}
	at = k.watch.frontier()
	return k.progress(ctx, at, "the sleeper's end")
}

// hold stops a process at a point. It returns none if the point is not reached in
// time.
func (k *killer) hold(ctx context.Context, point string, who func(control.Process) bool) control.Reached {
	wait, cancel := context.WithTimeout(ctx, reachWithin)
	defer cancel()
	r, err := k.ctl.Wait(wait, k.ctl.Arm(point, 1, who))
	if err != nil {
		k.ctl.Disarm()
	}
	return r
}

// beside lets both hosts run. Neither may end by itself, but for the one that
// has woken where nothing shares out the partitions.
func (k *killer) beside(ctx context.Context, old *hostProcess) error {
	if k.named {
		old.willHalt()
		if err := k.halts(ctx, old); err != nil {
			return err
		}
		at := k.watch.frontier()
		return k.progress(ctx, at, "the sleeper woke")
	}
	select {
	case <-time.After(besideFor):
	case <-old.exited:
		k.problem("host", "process %d ended by itself after it woke: %s; see host.log", old.pid, old.diedAlone())
	case <-ctx.Done():
		return ctx.Err()
	}
	at := k.watch.frontier()
	return k.progress(ctx, at, "the sleeper woke")
}

func signalAll(ps []control.Process, sig syscall.Signal) {
	for _, p := range ps {
		_ = syscall.Kill(p.PID, sig)
	}
}
