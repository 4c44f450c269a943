package pipeline

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// GapPolicy says what happens when the source no longer has the next position.
type GapPolicy uint8

const (
	// GapFail halts the pipeline. The default.
	GapFail GapPolicy = iota
	// GapContinue records the missing positions as void, raises an alarm and
	// goes on.
	GapContinue
)

// DivergencePolicy says what happens when a stream's log was truncated and
// rewritten, so that it no longer matches what was read.
type DivergencePolicy uint8

const (
	// DivergenceFail halts the pipeline. The default.
	DivergenceFail DivergencePolicy = iota
	// DivergenceNewIncarnation raises an alarm and reads the log from the cut on
	// as another stream, whose incarnation has a suffix.
	DivergenceNewIncarnation
)

// Config describes a pipeline. Source and Sink must be distinct per
// pipeline; the pipeline opens and closes them.
type Config struct {
	Name  string
	Owner string // host name and process, for messages
	// Source, Sink and their capabilities as configured.
	Source     sdk.Source
	Sink       sdk.Sink
	SinkCaps   sdk.Capabilities
	SourceCaps sdk.Capabilities
	// Tables is set if Sink is typed.
	Tables *typed.Tables
	// Hold, if set, takes the records that would otherwise halt the pipeline.
	Hold typed.Hold
	// MaxHeldPercent bounds their share of the records; 100 is no bound.
	MaxHeldPercent float64
	// Role, Secondaries and Recovery are for a Sink with the role primary-raw,
	// which then must be an sdk.RecoveryStore and an sdk.Replayer.
	Role        Role
	Secondaries []Secondary
	Recovery    Recovery

	Granularity      sdk.Granularity
	TopicGranularity map[string]sdk.Granularity
	// MemoryBudget bounds the frames that are held, in bytes. One frame more
	// may be held than fits. FlowControl says what happens below the bound.
	MemoryBudget int64
	FlowControl  FlowControl
	// MaxAckDelay is how long a batch may wait for its receipt before a Flush
	// asks for it.
	MaxAckDelay time.Duration
	// FileAge is how long the sink may take to complete a file before
	// MaxAckDelay begins to count.
	FileAge time.Duration
	// ShutdownTimeout bounds a graceful stop, the closing of both plugins'
	// sessions included.
	ShutdownTimeout time.Duration
	Limits          sdk.Limits
	OnGap           GapPolicy
	OnDivergence    DivergencePolicy
	// IgnoreSeeks goes by the store even if somebody else has committed a later position.
	IgnoreSeeks bool
	// UntilCaughtUp ends the run once everything that the source had at its
	// start is durable and committed; with ErrTopicsAbsent if a topic is
	// missing, and under GapFail with ErrBacklogGone if one went away unread.
	UntilCaughtUp bool
	// CommandArgs select this pipeline in the commands that messages suggest.
	CommandArgs []string
	Logger      *slog.Logger
}

// Defaults for the zero values of Config.
const (
	DefaultMemoryBudget    = 128 << 20
	DefaultMaxAckDelay     = 10 * time.Second
	DefaultShutdownTimeout = 25 * time.Second
)

func (c Config) withDefaults() Config {
	c.MemoryBudget = cmp.Or(c.MemoryBudget, DefaultMemoryBudget)
	c.MaxAckDelay = cmp.Or(c.MaxAckDelay, DefaultMaxAckDelay)
	c.ShutdownTimeout = cmp.Or(c.ShutdownTimeout, DefaultShutdownTimeout)
	c.Limits = cmp.Or(c.Limits, sdk.DefaultLimits)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	c.FlowControl = c.FlowControl.withDefaults()
	return c
}

// Gate returns Sink, wrapped so that it accepts raw batches even if it is typed.
func (c *Config) Gate() sdk.Sink {
	return c.Tables.Wrap(c.Sink, typed.Use{Path: typed.Gating, Room: c.MemoryBudget, Hold: c.Hold})
}

func (c *Config) granularity(s sdk.Stream) sdk.Granularity {
	if g, ok := c.TopicGranularity[s.Topic]; ok {
		return g
	}
	return c.Granularity
}

// sinkGranularity is the finest granularity that any topic needs.
func (c *Config) sinkGranularity() sdk.Granularity {
	for _, g := range c.TopicGranularity {
		if g == sdk.GranularityRecord {
			return g
		}
	}
	return c.Granularity
}

// storeManaged reports whether only the sink keeps the source's position. No
// server assigns streams then, so a commit cannot prove ownership and a fenced
// host must not acquire again.
func (c *Config) storeManaged() bool { return c.SourceCaps.Position == sdk.PositionStore }

// deliversOnce reports whether the source cannot replay records. Their positions
// are then assigned on arrival, starting where the store's coverage ends.
func (c *Config) deliversOnce() bool {
	return c.storeManaged() && c.SourceCaps.Origin == sdk.OriginNonReplayable
}

// gracePeriod is the last part of shutdown_timeout, reserved for recording what
// secondaries have confirmed and for releasing recovery windows.
func (c *Config) gracePeriod() time.Duration {
	if len(c.Secondaries) == 0 {
		return 0
	}
	return min(recordTimeout, c.ShutdownTimeout/8)
}
