package sdk

import "time"

// Plugin is what sources and sinks have in common.
type Plugin interface {
	// Describe says what the plugin is. It must not do I/O.
	Describe() Description
	// Configure takes settings and says what the plugin can do with them. It
	// opens no connection and reads no record, so that a pipeline file can be
	// checked where the service is out of reach. Errors are diagnostics.
	Configure(Settings) (Capabilities, Diagnostics)
}

// PluginKind tells sources from sinks.
type PluginKind uint8

const (
	KindSource PluginKind = iota + 1
	KindSink
)

func (k PluginKind) String() string {
	if k == KindSource {
		return "source"
	}
	return "sink"
}

// Description is a plugin's name, version, kind and settings schema.
type Description struct {
	// Name is the file's name without "twg-plugin-".
	Name    string
	Version string
	Kind    PluginKind
	Doc     string
	Schema  []Attribute
}

// Attribute describes one setting. SchemaOf derives it from a struct.
type Attribute struct {
	Name string
	// Type is a cty type in JSON: "string", "number", "bool",
	// ["list","string"], ["map","string"], ["object",{...}].
	Type     string
	Required bool
	// Default is the value that is used when the setting is absent, as JSON;
	// empty: none.
	Default   string
	Sensitive bool
	Doc       string
	// Public names the members of a sensitive object that are no secret, separated
	// by commas: "mechanism,user".
	Public string
}

// Shape is what a sink wants to be given.
type Shape string

const (
	// ShapeRaw: frames, as the source sent them.
	ShapeRaw Shape = "raw"
	// ShapeTable: typed, decoded Arrow batches.
	ShapeTable Shape = "table"
)

// PositionRegime says who keeps a source's position.
type PositionRegime string

const (
	// PositionBroker: the source's own server does.
	PositionBroker PositionRegime = "broker"
	// PositionStore: the offset store of the gating sink does.
	PositionStore PositionRegime = "store"
)

// Origin says whether what a source has delivered can be had again.
type Origin string

const (
	OriginReplayable    Origin = "replayable"
	OriginResumable     Origin = "resumable"
	OriginNonReplayable Origin = "non_replayable"
)

// Capabilities are what a plugin can do *with the settings it was given*. The
// fields before Durable are a source's, the others a sink's.
type Capabilities struct {
	Position PositionRegime
	Origin   Origin
	// Topics are the topics that the settings name. Empty: they name none, or
	// only a pattern, and what will be read is known later.
	Topics []string
	// Shares are what is shared out among all who name the same, such as a topic
	// within a consumer group: each gets a part. For people, and to be compared.
	Shares []string
	// Renames: a Start may give a stream another name (Start.KnownAs). Without
	// it a stream that has got an incarnation, or whose log was cut and filled
	// anew, cannot go on.
	Renames bool
	// KeepsStart: the earliest position of a stream never changes, as it does by
	// retention. That saves the host a durable write for each new stream.
	KeepsStart bool
	// CostlyCommits: each commit is a write at the source's server, and reading does
	// not wait for it. The host then commits less often where that repeats no record.
	CostlyCommits bool
	// Drains: the Reader is a Drainer.
	Drains bool

	// Durable: a receipt means stable storage, surviving loss of power.
	Durable bool
	// DurableFlush, of a sink that is not Durable: it answers with Written, and
	// Session.Flushed says what is on stable storage. Its session ends (Fail)
	// when its target may have lost what was not flushed.
	DurableFlush bool
	// Replayable: what was written can be read back (Replayer).
	Replayable bool
	// OffsetStore: coverage and cursors are kept (OffsetStore).
	OffsetStore bool
	// NoWindows: the sink has OffsetStore and Replayable, but is no RecoveryStore,
	// so no secondary can be rebuilt from it. sdk/serve sets it for a sink that
	// lacks the methods.
	NoWindows bool
	// Bulk: the sink keeps windows, and is a BulkStore too.
	Bulk bool
	// OwnCoverage: where the sink does not gate, it notes what it holds with the
	// rows, and tells it as an Inventory. What its target loses (a table that
	// was emptied, a directory that was restored or replaced) is then noticed and
	// rebuilt. Without it nobody notices.
	OwnCoverage bool
	// FindsRows: the store answers for LaneRows.
	FindsRows bool
	// Fencing: the epoch is checked in the transaction of the data.
	Fencing bool
	// Idempotent: rows that are written again are there once.
	Idempotent bool
	// AppendOnly: rows that are written again are there twice.
	AppendOnly bool
	Shapes     []Shape
	// Upserts: a typed sink keeps one row for each key, and takes each stream in
	// order. It skips what it holds, and answers Retryable for a span that begins
	// beyond the end of its coverage.
	Upserts bool
	// KeepsRefused: a typed sink keeps refused records (RefusedLister). Without it
	// the first one halts the pipeline.
	KeepsRefused bool
	// RefusedIn names, for people, where a sink puts refused records that it cannot
	// read back: "table a.b.refused". Such a sink is no RefusedLister. It may be raw.
	RefusedIn string
	// WholeFrames asks for Typed.Whole in every batch. It is for a sink that cannot
	// take back the other rows of a span when its table refuses one.
	WholeFrames bool
	// ReadsTables: a typed sink can read its rows back (TableReader).
	ReadsTables bool
	// FixedTables: a typed sink has the same tables for all topics.
	FixedTables bool
	// RebuildStreams is how many streams the sink writes at once in a session that
	// Rebuilds. The host then sends that many in turns. Zero: one.
	RebuildStreams int
	// MaxBatchBytes bounds one batch's frame; zero: the transport's limit.
	MaxBatchBytes int64
	// HoldsUntilClose: receipts come when a file, not a batch, is complete;
	// the host must send Flush to get them earlier.
	HoldsUntilClose bool
	// MaxFileAge, with HoldsUntilClose: the sink completes a file by itself this
	// long after its first batch, and the host leaves it that time unless it
	// needs the receipts. Call the setting for it max_file_age. Zero: not said.
	MaxFileAge time.Duration
	// AnswerTime says how slow the sink may be.
	AnswerTime AnswerTime
	// Targets are what the sink writes to, for people: "directory ./out".
	Targets []string
	// CanonicalTargets are the same, each by one name however the settings
	// spell it, so that two sinks that write to one target can be told. None:
	// Targets are compared.
	CanonicalTargets []string

	// Memory is what the process takes at most. Zero: not said, and the host
	// assumes something.
	Memory Memory
	// SecondaryMemory is the same for a sink's process that does not gate. Zero: as Memory.
	SecondaryMemory Memory
	// GivesUp are the safeguards that the settings of a source or sink turn off, for
	// twg plan: each names its setting and says what may be lost.
	GivesUp []string
	// Notes are short sentences for twg plan about how a sink's target behaves.
	Notes []string
}

// FlushesLater reports that receipts of such a sink promise nothing, and that
// coverage follows Session.Flushed.
func (c Capabilities) FlushesLater() bool { return !c.Durable && c.DurableFlush }

// KeepsWindows reports that such a sink is a RecoveryStore.
func (c Capabilities) KeepsWindows() bool { return c.OffsetStore && c.Replayable && !c.NoWindows }

// Severity of a Diagnostic.
type Severity uint8

const (
	SeverityError Severity = iota + 1
	SeverityWarning
)

// Diagnostic is one problem with a setting. Summary is terse and holds no
// value of a setting; Detail says what to do. No secret may stand in either.
type Diagnostic struct {
	Severity Severity
	// Path leads to the setting: {"brokers", "0"}. Empty: the whole.
	Path    []string
	Summary string
	Detail  string
}

// Diagnostics are all problems at once.
type Diagnostics []Diagnostic

// HasErrors reports whether any diagnostic is an error.
func (d Diagnostics) HasErrors() bool {
	for _, x := range d {
		if x.Severity == SeverityError {
			return true
		}
	}
	return false
}

// Errorf appends an error about the setting at path.
func (d *Diagnostics) Errorf(path, summary, detail string) {
	x := Diagnostic{Severity: SeverityError, Summary: summary, Detail: detail}
	if path != "" {
		x.Path = []string{path}
	}
	*d = append(*d, x)
}
