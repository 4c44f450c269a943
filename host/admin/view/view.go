// Package view defines a host's snapshot: the plain values behind health checks,
// metrics, twg top and /status. The code that runs the pipelines fills it in. It
// contains no secrets.
package view

import "time"

// Host is one process at one moment.
type Host struct {
	At        time.Time  `json:"at"`
	Started   time.Time  `json:"started"`
	Version   string     `json:"version"`
	Memory    Memory     `json:"memory"`
	Pipelines []Pipeline `json:"pipelines"`
}

// Memory use and limit of the host and its plugins together, in bytes; 0 if unknown.
type Memory struct {
	Resident int64 `json:"resident_bytes"`
	Limit    int64 `json:"limit_bytes"`
}

// Role is which half of the work a pipeline does.
type Role string

const (
	RoleIngest   Role = "ingest"
	RoleRecovery Role = "recovery"
	RoleBoth     Role = "both"
)

// Ingests reports whether the pipeline has a source and a gate.
func (r Role) Ingests() bool { return r != RoleRecovery }

// Pipeline is a snapshot of one pipeline.
type Pipeline struct {
	Name string `json:"name"`
	Role Role   `json:"role"`
	// Ended means that the pipeline has stopped. The other fields hold its final state.
	Ended bool `json:"ended,omitempty"`
	// Stopping means that the pipeline is shutting down.
	Stopping bool `json:"stopping,omitempty"`
	// Answered is when the pipeline last reported its status.
	Answered time.Time `json:"answered"`
	// Hang is the watchdog's verdict on the event loop, one of StuckLevels. HangSince is
	// the loop's last heartbeat, or zero if that was recent.
	Hang      string    `json:"hang,omitempty"`
	HangSince time.Time `json:"hang_since,omitzero"`

	Records int64 `json:"records"` // durable, by this process
	Bytes   int64 `json:"bytes"`   // their frames
	Alarms  int64 `json:"alarms"`

	Source  Source   `json:"source"`
	Sink    Sink     `json:"sink"` // the one that gates
	Gate    Gate     `json:"gate"`
	Streams []Stream `json:"streams"`
	Lanes   []Lane   `json:"lanes,omitempty"`
	Plugins []Plugin `json:"plugins"`
	Waits   []Wait   `json:"waits,omitempty"`
	// Tables and Contracts are there if a sink is typed.
	Tables    []Table    `json:"tables,omitempty"`
	Contracts []Contract `json:"contracts,omitempty"`
	// Flow is nil where there is no flow control.
	Flow *Flow `json:"flow,omitempty"`
}

// Fault is a problem and when it began. The zero value means none.
type Fault struct {
	Text  string    `json:"text,omitempty"`
	Since time.Time `json:"since,omitzero"`
}

// Wrong reports whether there is a fault.
func (f Fault) Wrong() bool { return f != Fault{} }

// Source is the state of the source.
type Source struct {
	Name     string `json:"name"` // of the plugin
	Open     bool   `json:"open"`
	Restarts int64  `json:"restarts"`
	// MayBeEmpty means that an open source is healthy without streams, because its
	// inputs come and go, as files do.
	MayBeEmpty bool `json:"may_be_empty,omitempty"`
	// Failed is why it is not open. Unreachable: its servers do not answer, or
	// cannot give what is to be read now. Absent: a topic is not there. Idle:
	// streams are assigned and nothing reads them, or not all.
	Failed      Fault `json:"failed,omitzero"`
	Unreachable Fault `json:"unreachable,omitzero"`
	Absent      Fault `json:"absent,omitzero"`
	Idle        Fault `json:"idle,omitzero"`
}

// Sink is the state of the gating sink.
type Sink struct {
	Name     string `json:"name"`
	Open     bool   `json:"open"`
	Restarts int64  `json:"restarts"`
	Failed   Fault  `json:"failed,omitzero"`
	// WritesFail is the latest write error and when writes began to fail, across
	// sessions.
	WritesFail Fault `json:"writes_fail,omitzero"`
	// Latency is the time from sending a batch to its last receipt, in seconds.
	Latency      Histogram `json:"latency"`
	BatchBytes   Histogram `json:"batch_bytes"`
	BatchRecords Histogram `json:"batch_records"`
}

// Histogram counts by bounds, as Prometheus does: Counts[i] are the values up
// to Bounds[i] and above the bound before; one more counts what is above all.
type Histogram struct {
	Bounds []float64 `json:"bounds"`
	Counts []uint64  `json:"counts"`
	Sum    float64   `json:"sum"`
}

// Gate is what was received and is not committed.
type Gate struct {
	InFlightBytes   int64 `json:"in_flight_bytes"`
	InFlightBatches int64 `json:"in_flight_batches"`
	// Oldest is the arrival time of the oldest batch that is not fully durable. Durable
	// is when durable data began waiting for a commit. Each is zero if there is none.
	Oldest  time.Time `json:"oldest,omitzero"`
	Durable time.Time `json:"durable_uncommitted_since,omitzero"`
	// FileAgeSeconds is how long the sink may take on purpose, to fill a file.
	FileAgeSeconds float64 `json:"file_age_seconds,omitzero"`
	// CommitFailed is why the latest commit failed.
	CommitFailed   Fault `json:"commit_failed,omitzero"`
	Commits        int64 `json:"commits"`
	CommitFailures int64 `json:"commit_failures"`
}

// Stream is a snapshot of one stream. Unknown positions are -1.
type Stream struct {
	Topic       string `json:"topic"`
	Partition   int32  `json:"partition"`
	Incarnation string `json:"incarnation,omitempty"`
	Committed   int64  `json:"committed"`
	// Began is where this host began to read it. Until it has, Frontier and Tail are
	// not known either.
	Began    int64 `json:"began"`
	Frontier int64 `json:"frontier"`
	Tail     int64 `json:"tail"`
	End      int64 `json:"end"`
	// Lag is in positions, LagSeconds how long the oldest record that is not
	// committed has been there; both -1 where they are not known.
	Lag        int64   `json:"lag"`
	LagSeconds float64 `json:"lag_seconds"`
	// Holes are gaps below the highest position that the gating sink holds.
	Holes int64 `json:"holes"`
}

// Lane is a snapshot of a secondary. Counters start with the process.
type Lane struct {
	Name string `json:"name"`
	// Live and Recovers are which halves of the work this host does.
	Live     bool  `json:"live"`
	Recovers bool  `json:"recovers"`
	Open     bool  `json:"open"`
	Failed   Fault `json:"failed,omitzero"` // of the live lane
	// RecoveryFailed is why the latest recovery attempt failed.
	RecoveryFailed Fault `json:"recovery_failed,omitzero"`
	// Unreached is true while recovery waits for the sink's first answer.
	Unreached bool `json:"unreached,omitempty"`

	// These are empty without a live lane. Latency is the time from sending a batch to
	// its last receipt, in seconds.
	Latency      Histogram `json:"latency"`
	BatchBytes   Histogram `json:"batch_bytes"`
	BatchRecords Histogram `json:"batch_records"`

	BufferedBytes int64 `json:"buffered_bytes"`
	Delivered     int64 `json:"delivered"`
	ShedBatches   int64 `json:"shed_batches"`
	ShedRows      int64 `json:"shed_rows"`
	SetAside      int64 `json:"set_aside"`
	GivenUp       int64 `json:"given_up"`
	Restarts      int64 `json:"restarts"`

	// Looked is when recovery last computed the backlog. While it is zero, the following
	// fields are unknown.
	Looked         time.Time `json:"looked,omitzero"`
	BacklogWindows int64     `json:"backlog_windows"`
	// Unclaimed counts the windows that no host is working on. LivePositions are missing
	// above the live floor: in flight, or in unassigned streams.
	Unclaimed        int64 `json:"unclaimed_windows"`
	LivePositions    int64 `json:"live_positions"`
	BacklogPositions int64 `json:"backlog_positions"`
	Rebuilt          int64 `json:"rebuilt"`
	Unrecoverable    int64 `json:"unrecoverable"`
}

// Plugin is one plugin process.
type Plugin struct {
	Name string `json:"name"`
	// Part is what it does: "source", "sink NAME" or "recovery NAME".
	Part     string `json:"part"`
	PID      int    `json:"pid"` // 0: none runs
	Stopped  bool   `json:"stopped,omitempty"`
	Restarts int64  `json:"restarts"`
	// Last is why the last process ended.
	Last string `json:"last,omitempty"`
}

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

// Known reports whether recovery has computed the secondary's backlog.
func (l *Lane) Known() bool { return l.Recovers && !l.Looked.IsZero() }

// Machine reports whether the pipeline has a backpressure machine.
func (f *Flow) Machine() bool { return f.Backpressure != "" }

// IsStuck reports whether the level calls for restarting the host.
func (f *Flow) IsStuck() bool { return f != nil && isBad(f.Stuck) }

// Hangs reports the same of the pipeline's loop.
func (p *Pipeline) Hangs() bool { return isBad(p.Hang) }

func isBad(level string) bool { return level == "unhealthy" || level == "exit" }

// Uncommitted returns when the oldest uncommitted record began waiting, or zero if
// there is none.
func (g *Gate) Uncommitted() time.Time {
	switch {
	case g.Durable.IsZero() || !g.Oldest.IsZero() && g.Oldest.Before(g.Durable):
		return g.Oldest
	default:
		return g.Durable
	}
}
