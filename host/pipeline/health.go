package pipeline

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/flow"
)

const (
	checkEvery = 250 * time.Millisecond
	// checkEveryPaused is shorter because a small budget drains quickly, and the sink
	// must not run dry.
	checkEveryPaused = 20 * time.Millisecond
	memoryEvery      = time.Second
)

// health owns flow control: the memory budget, backpressure, and the detection of a
// slow sink or a stuck pipeline.
type health struct {
	*env
	budget     budget
	pressure   *flow.Pressure
	stuck      *flow.Stuck
	bottleneck flow.Bottleneck
	backlog    flow.Backlog
	writes     writeHealth

	checkedAt       time.Time
	progressed      bool  // something has become durable since the last check
	resident, limit int64 // the latest memory reading
	// minQueued is the sink's shortest queue since the last check, or -1 before the
	// first sample; standingQueue is its value at that check. Taking the minimum
	// ignores bursts.
	minQueued, standingQueue int64
}

func newHealth(e *env) *health {
	f := &e.cfg.FlowControl
	return &health{env: e, budget: newBudget(&e.cfg), pressure: flow.NewPressure(f.Pressure), stuck: flow.NewStuck(f.Stuck), minQueued: -1}
}

func (h *health) paused() bool { return h.pressure.Paused() }

// inDoubt reports whether writes are failing or the pipeline may be stuck.
func (h *health) inDoubt() bool { return h.writes.failures > 0 || h.stuck.Level() != flow.Moving }

// strained reports whether the gating path has no room to spare for recovery.
func (h *health) strained() bool {
	state := h.pressure.State()
	return h.budget.Used() > h.budget.Budget()/2 || h.backlog.Standing() || state == flow.Degraded || state == flow.Critical
}

func (h *health) usedUp() bool { return h.budget.Credit() <= 0 && h.budget.Grantable() == 0 }

// grantCredit gives the source what the budget allows. During a pause or a stop, and
// while it should wait for the sink's backlog, it gets nothing, so it stops reading
// but stays in its group.
func (h *health) grantCredit(src *source, backlog bool) {
	wait := h.backlog.Observe(time.Now(), backlog)
	h.backlog.Withhold(h.pressure.Paused() || h.usedUp())
	if wait || !src.isOpen() || h.stopping() || h.pressure.Paused() {
		return
	}
	if n := h.budget.Grantable(); n > 0 {
		h.budget.Granted(time.Now(), n)
		src.grant(n)
	}
}

// sampleQueue notes how many bytes are waiting for the sink.
func (h *health) sampleQueue(waiting int64) {
	if h.minQueued < 0 || waiting < h.minQueued {
		h.minQueued = waiting
	}
}

func (h *health) checkDue() (now time.Time, due bool) {
	if !flow.Guarded {
		return now, false
	}
	now, every := time.Now(), checkEvery
	if h.paused() {
		every = checkEveryPaused
	}
	return now, now.Sub(h.checkedAt) >= every
}

// check feeds the detectors. expectsProgress scans all streams, so it is called only
// when memory is high.
func (h *health) check(now time.Time, sink sinkLoad, expectsProgress func() bool) {
	if sink.open && sink.empty {
		h.writes.reset() // whatever the sink refused belonged to streams that are gone
	}
	h.sampleQueue(sink.queued)
	h.checkedAt, h.standingQueue, h.minQueued = now, h.minQueued, -1
	h.backlog.Review(now)
	h.checkPressure(now)
	h.checkBottleneck(now)
	h.checkStuck(now, sink.open, expectsProgress)
}

func (h *health) checkPressure(now time.Time) {
	before := h.pressure.State()
	r := flow.Reading{Memory: h.memory(), Fill: h.budget.fraction(h.standingQueue), Held: h.budget.fraction(h.budget.Used()), Failures: h.writes.failures}
	if h.pressure.Observe(now, r) {
		h.log.Info("backpressure changes", "from", before.String(), "to", h.pressure.State().String(),
			"memory", percent(r.Memory), "waiting", percent(r.Fill), "failures", r.Failures)
	}
	h.budget.Press(h.pressure.Fraction())
	h.budget.Tick(now)
}

func (h *health) checkBottleneck(now time.Time) {
	saturation := h.budget.Saturation()
	if h.backlog.Standing() { // which keeps the budget from filling
		saturation = 1
	}
	if !h.bottleneck.Observe(now, saturation, h.memory() < h.cfg.FlowControl.Pressure.MemoryDegraded) {
		return
	}
	if h.bottleneck.Is() {
		h.log.Info("the sink is the bottleneck: records wait for it, and memory is not the constraint",
			"used", h.budget.Used(), "budget", h.budget.Limit(), "memory", percent(h.memory()))
		return
	}
	h.log.Info("the sink is no longer the bottleneck")
}

func percent(r float64) string { return fmt.Sprintf("%.0f %%", r*100) }

func (h *health) memory() float64 {
	if h.limit <= 0 {
		return 0
	}
	return float64(h.resident) / float64(h.limit)
}

// watchMemory reads memory off the loop until ctx ends. It waits for the loop to take
// each reading, so that they cannot pile up.
func (h *health) watchMemory(ctx context.Context) {
	if h.cfg.FlowControl.Memory == nil || !flow.Guarded {
		return
	}
	for {
		resident, limit := h.cfg.FlowControl.Memory()
		taken := make(chan struct{})
		h.box.post(func() { h.resident, h.limit = resident, limit; close(taken) })
		select {
		case <-taken:
		case <-ctx.Done():
			return
		}
		if !pause(ctx, memoryEvery) {
			return
		}
	}
}
