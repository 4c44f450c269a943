package view

import "time"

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

// Known reports whether recovery has computed the secondary's backlog.
func (l *Lane) Known() bool { return l.Recovers && !l.Looked.IsZero() }
