package pipeline

import (
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/flow"
)

// ErrStuck means that memory is high, nothing is queued for the sink, and nothing has
// become durable for a long time. Restarting the process may help.
var ErrStuck = errors.New("the pipeline is stuck")

// checkStuck escalates a stall from a warning to an error to a halt.
func (h *health) checkStuck(now time.Time, sinkOpen bool, expectsProgress func() bool) {
	signs := flow.Signs{Memory: h.memory(), Fill: h.budget.fraction(h.standingQueue), Progress: h.progressed}
	h.progressed = false
	signs.Failing = !sinkOpen || now.Sub(h.writes.lastFailure) <= longestPause // a retry may still be pending
	signs.Work = signs.Memory >= h.cfg.FlowControl.Stuck.Memory && expectsProgress()
	before := h.stuck.Level()
	if level := h.stuck.Observe(now, signs); level != before && !h.stopping() {
		h.announceStuck(level)
	}
}

func (h *health) announceStuck(level flow.Level) {
	why := fmt.Sprintf("memory is at %s, nothing waits for the sink, and nothing has become durable for %s", percent(h.memory()), h.stuck.Stalled())
	switch level {
	case flow.Moving:
		h.log.Info("not stuck: records are becoming durable again")
	case flow.Suspected:
		h.log.Warn("the pipeline may be stuck: " + why)
	case flow.Unhealthy:
		h.log.Error("the pipeline seems to be stuck: " + why)
	case flow.Hopeless:
		h.halt(fmt.Errorf("%w: %s; if the sink takes longer than that, raise the stuck times of the flow block", ErrStuck, why))
	}
}
