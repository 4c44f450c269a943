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
