package pipeline

import (
	"cmp"
	"time"

	"github.com/twg-io/twg/host/flow"
)

// FlowControl says how the memory budget is used. Zero values stand for
// DefaultWarmUp and the defaults of package flow.
type FlowControl struct {
	// RecordSize is the least a record is expected to take, in bytes; 0 if unknown.
	RecordSize int64
	WarmUp     flow.WarmUp
	Pressure   flow.PressureConfig
	Stuck      flow.StuckConfig
	// Hang says how long the loop may be unresponsive. At its last level Hung is
	// called from another goroutine, and should end the process. A nil Hung turns
	// the watchdog off.
	Hang flow.HangConfig
	Hung func(error)
	// Memory returns the resident bytes of host and plugins and their limit, or 0 if
	// that is unknown. It is called once a second, off the loop. If it is nil,
	// memory is ignored.
	Memory func() (resident, limit int64)
}

// DefaultWarmUp applies when FlowControl.WarmUp is zero.
var DefaultWarmUp = flow.WarmUp{Fraction: .25, Acks: 32, Timeout: 30 * time.Second}

func (f FlowControl) withDefaults() FlowControl {
	f.WarmUp = cmp.Or(f.WarmUp, DefaultWarmUp)
	f.Pressure = cmp.Or(f.Pressure, flow.DefaultPressure)
	f.Stuck = cmp.Or(f.Stuck, flow.DefaultStuck)
	f.Hang = cmp.Or(f.Hang, flow.DefaultHang)
	return f
}

// Flow is a snapshot of flow control. Sizes are in bytes. Ratios lie between 0 and 1
// unless the budget is overdrawn.
type Flow struct {
	// Budget is memory_budget. Limit is the part in force, which is smaller during
	// warm-up and under pressure. Used is the charge for the batches held, Granted
	// the source's unused credit, and Saturation is Used divided by Limit.
	Budget, Limit, Used, Granted int64
	Saturation                   float64
	// WarmingUp is set until the warm-up ends. Expansion is how much budget a byte
	// of credit is expected to take.
	WarmingUp bool
	Expansion float64
	// State is the backpressure state, Fraction the batch size it allows, and Paused
	// whether it has stopped the source. Changes counts its transitions.
	State    flow.State
	Fraction float64
	Paused   bool
	Changes  int64
	// Resident is the memory of host and plugins, MemoryLimit their limit (0 if
	// unknown), and Memory the ratio. MemoryIgnored is set when high memory is
	// disregarded because the pipeline holds almost nothing.
	Resident, MemoryLimit int64
	Memory                float64
	MemoryIgnored         bool
	// Waiting is the part of the budget that stayed queued for the sink between the
	// last two checks. WriteFailures counts consecutive failed writes and sessions;
	// WriteError is the latest and WriteFailing the time of the first.
	Waiting       float64
	WriteFailures int
	WriteError    error
	WriteFailing  time.Time
	// Stuck is how sure the detector is of a stall, and Stalled how long it has lasted.
	Stuck   flow.Level
	Stalled time.Duration
	// SinkIsBottleneck is set when records keep waiting for the sink although memory is not short.
	SinkIsBottleneck bool
}

func (h *health) status() Flow {
	a := h.budget
	return Flow{
		Budget: a.Budget(), Limit: a.Limit(), Used: a.Used(), Granted: max(a.Credit(), 0), Saturation: a.Saturation(),
		WarmingUp: a.WarmingUp(), Expansion: a.Ratio(),
		State: h.pressure.State(), Fraction: h.pressure.Fraction(), Paused: h.pressure.Paused(), Changes: h.pressure.Changes(),
		Resident: h.resident, MemoryLimit: h.limit, Memory: h.memory(), MemoryIgnored: h.pressure.Stale(),
		Waiting: float64(max(h.standingQueue, 0)) / float64(a.Budget()), WriteFailures: h.writes.failures, WriteError: h.writes.err, WriteFailing: h.writes.failingSince,
		Stuck: h.stuck.Level(), Stalled: h.stuck.Stalled(), SinkIsBottleneck: h.bottleneck.Is(),
	}
}
