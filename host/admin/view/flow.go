package view

import "time"

// Flow is the state of flow control.
type Flow struct {
	// Budget in bytes: what may be held, what is held or given out to the source,
	// and what is held. Saturation is Used as a part of LimitBytes, from 0 to 1.
	BudgetBytes int64   `json:"budget_bytes"`
	Granted     int64   `json:"granted_bytes"`
	Used        int64   `json:"used_bytes"`
	Saturation  float64 `json:"saturation"`
	// LimitBytes is the effective budget, which is lower during warm-up and under
	// pressure. Expansion is the expected budget use per byte of credit.
	LimitBytes int64   `json:"limit_bytes"`
	Expansion  float64 `json:"expansion"`
	// MemoryIgnored means that high memory use is ignored because little data is held.
	// Fill is the fraction of the budget queued for the sink.
	MemoryIgnored bool    `json:"memory_ignored"`
	Fill          float64 `json:"channel_fill"`
	// Paused: the source reads nothing. StateChanges counts changes of
	// Backpressure, WriteFailures the gating sink's in a row.
	Paused        bool  `json:"paused"`
	StateChanges  int64 `json:"state_changes"`
	WriteFailures int   `json:"write_failures"`
	// WarmUp: not all of the budget is given out yet.
	WarmUp bool `json:"warm_up"`
	// Backpressure is one of BackpressureStates, Stuck one of StuckLevels; empty:
	// not known, and neither are WarmUp and SinkBottleneck.
	Backpressure string `json:"backpressure,omitempty"`
	Stuck        string `json:"stuck,omitempty"`
	// StuckSince is when Stuck was last none.
	StuckSince time.Time `json:"stuck_since,omitzero"`
	// SinkBottleneck: records keep waiting for the sink while memory is low.
	SinkBottleneck bool `json:"sink_bottleneck"`
}

// BackpressureStates and StuckLevels list all values in order.
var (
	BackpressureStates = []string{"normal", "degraded", "critical", "recovery"}
	StuckLevels        = []string{"none", "warn", "unhealthy", "exit"}
)

// Machine reports whether the pipeline has a backpressure machine.
func (f *Flow) Machine() bool { return f.Backpressure != "" }

// IsStuck reports whether the level calls for restarting the host.
func (f *Flow) IsStuck() bool { return f != nil && isBad(f.Stuck) }

// Hangs reports the same of the pipeline's loop.
func (p *Pipeline) Hangs() bool { return isBad(p.Hang) }

func isBad(level string) bool { return level == "unhealthy" || level == "exit" }
