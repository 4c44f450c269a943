package config

import (
	"time"

	"github.com/hashicorp/hcl/v2"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

// Config is one pipeline file.
type Config struct {
	// Filename is the name that Load was given.
	Filename string
	// PluginDir is the directory of plugin programs, or empty if unset.
	PluginDir string
	// MemoryLimit is the combined limit for host and plugins in bytes, or 0 if unset.
	MemoryLimit int64
	// Admin is nil without an admin block.
	Admin      *Admin
	Pipelines  []*Pipeline
	Contracts  []*Contract
	Registries map[string]*spec.Registry
	// Secrets redacts the values of env() and file() from output.
	Secrets *Secrets

	top place
}

// Role is which half of the work a host does for a pipeline.
type Role string

const (
	RoleIngest   Role = "ingest"
	RoleRecovery Role = "recovery"
	RoleBoth     Role = "both"
)

// OnGap is what happens when records were removed before they were read.
type OnGap string

const (
	// OnGapFail halts the pipeline, with the positions that are gone.
	OnGapFail OnGap = "fail"
	// OnGapContinue raises an alarm and continues after the gap.
	OnGapContinue OnGap = "continue"
)

// OnSeek is what happens when somebody else has committed a position ahead of the sink.
type OnSeek string

const (
	// OnSeekFollow raises an alarm and skips the records up to there.
	OnSeekFollow OnSeek = "follow"
	// OnSeekIgnore raises an alarm and reads them.
	OnSeekIgnore OnSeek = "ignore"
)

// OnDivergence is what happens when a log was truncated and rewritten, so that
// positions already read now hold different records.
type OnDivergence string

const (
	// OnDivergenceFail halts the pipeline, with the position of the cut.
	OnDivergenceFail OnDivergence = "fail"
	// OnDivergenceNewIncarnation raises the alarm and reads on from the cut, as
	// another stream.
	OnDivergenceNewIncarnation OnDivergence = "new_incarnation"
)

// Pipeline is one pipeline block.
type Pipeline struct {
	Name        string
	Role        Role
	Granularity sdk.Granularity
	// Topics holds the granularity of single topics.
	Topics map[string]sdk.Granularity
	// MemoryBudget bounds, in frame bytes, what may be in flight.
	MemoryBudget int64
	// MaxRecordBytes bounds key + value + headers of one record.
	MaxRecordBytes int64
	// MaxAckDelay is how long a record may wait for its receipt before the
	// host sends Flush.
	MaxAckDelay time.Duration
	// ShutdownTimeout bounds a graceful stop.
	ShutdownTimeout time.Duration
	OnGap           OnGap
	OnDivergence    OnDivergence
	OnSeek          OnSeek
	// OnReject is empty unless the file sets it.
	OnReject OnReject
	// AcceptLoss names source plugins whose records may be lost for good.
	AcceptLoss []string
	// Contracts are those that Routes name.
	Contracts []spec.Contract
	Routes    spec.Routes
	// MaxRefusedPercent is the share of records, from 0 to 100, that may be refused.
	MaxRefusedPercent float64
	// Recovery is how secondary sinks are rebuilt.
	Recovery Recovery
	// Flow is how the memory budget is used.
	Flow Flow
	// Source is nil only if the file has errors, or with RoleRecovery.
	Source *Source
	Sinks  []*Sink

	place
	file        *Config
	topicPlaces map[string]place // of the blocks in Topics
}

// Recovery is a pipeline's recovery block, or its defaults.
type Recovery struct {
	// WindowRows limits the positions in a window, and WindowDuration the time spent on
	// it per claim.
	WindowRows     int64
	WindowDuration time.Duration
	// LeaseTTL is how long a window stays claimed by a host that has died.
	LeaseTTL time.Duration
	// Budget bounds, in frame bytes, what is read from raw and not answered.
	Budget int64
	// Interval is how often holes are looked for.
	Interval   time.Duration
	Quarantine QuarantineMode

	place
}

// Flow is a pipeline's flow block, or its defaults. Percentages are stored as
// fractions.
type Flow struct {
	// RecordSize is the minimum charge for a record in bytes, or 0 if unset.
	RecordSize int64
	// WarmUp of the budget is in force until WarmUpAcks receipts have come, or
	// WarmUpTimeout has passed.
	WarmUp        float64
	WarmUpAcks    int
	WarmUpTimeout time.Duration
	// Where the backpressure machine leaves Normal, and where it is Critical.
	MemoryDegraded, MemoryCritical   float64
	ChannelDegraded, ChannelCritical float64
	// RecoverAfter is how long pressure must be absent before recovery starts, and
	// RecoverFor how long recovery lasts.
	RecoverAfter, RecoverFor time.Duration
	// How long a stall lasts before the host warns, turns unhealthy and exits, and how
	// long progress must last to clear it.
	StuckWarn, StuckUnhealthy, StuckExit, StuckClear time.Duration
	// The same thresholds for an unresponsive event loop.
	HangWarn, HangUnhealthy, HangExit time.Duration

	place
}

// Source is a pipeline's source block.
type Source struct {
	Plugin   string
	Settings *Settings

	place
}

// SinkRole is a sink's part in the guarantee.
type SinkRole string

const (
	// SinkOnly is the one sink of a single-sink pipeline: it gates.
	SinkOnly SinkRole = ""
	// SinkPrimaryRaw gates and keeps what the others are rebuilt from.
	SinkPrimaryRaw SinkRole = "primary-raw"
	// SinkSecondary never gates.
	SinkSecondary SinkRole = "secondary"
	// SinkQuarantine gets the refused records, SinkAudit what became of all.
	SinkQuarantine SinkRole = "quarantine"
	SinkAudit      SinkRole = "audit"
)

// Sink is a sink block.
type Sink struct {
	Plugin string
	Name   string
	Role   SinkRole
	// Durable is nil if the file does not set it.
	Durable *bool
	// Buffer and Attempts are a secondary's: the bytes of frames that may wait
	// for it, and how often a batch that it refuses is sent.
	Buffer   int64
	Attempts int
	Settings *Settings

	place
}

// Gates reports whether the source's position waits for this sink.
func (s *Sink) Gates() bool { return s.Role != SinkSecondary && !s.IsTrail() }

// Gate returns the sink that gates, or nil where the file has errors.
func (p *Pipeline) Gate() *Sink {
	for _, s := range p.Sinks {
		if s.Gates() {
			return s
		}
	}
	return nil
}

// Secondaries returns the sinks that are fed from the primary-raw one.
func (p *Pipeline) Secondaries() []*Sink {
	var out []*Sink
	for _, s := range p.Sinks {
		if p.Follows(s) {
			out = append(out, s)
		}
	}
	return out
}

// place holds the source ranges of a block and its attributes.
type place struct {
	doc   *document
	def   hcl.Range
	attrs map[string]hcl.Range
}

// at is the range of the attribute, or of the block's head without it.
func (p place) at(attr string) hcl.Range {
	if r, ok := p.attrs[attr]; ok {
		return r
	}
	return p.def
}

func (p place) has(attr string) bool {
	_, ok := p.attrs[attr]
	return ok
}

// Problem makes an error about the block's head.
func (p place) Problem(summary, detail string) Diagnostic {
	return p.doc.errorAt(p.def, summary, detail)
}
