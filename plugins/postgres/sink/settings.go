package sink

import (
	"cmp"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/sdk"
)

// Settings are the sink's config block.
type Settings struct {
	DSN              string        `twg:"dsn,required,sensitive" doc:"where the database is: a URL, or key=value pairs" validate:"min=1"`
	Table            string        `twg:"table,required" doc:"table that gets the rows, or schema.table; written as it is stored, without quotes" validate:"min=1"`
	Mode             string        `twg:"mode" doc:"append or upsert: write the typed rows of the pipeline's contracts; table may then have {topic} and {contract}" validate:"oneof=append|upsert"`
	RememberDeletes  bool          `twg:"remember_deletes" default:"false" doc:"for upsert: keep deleted keys, so that an older row that arrives late stays out"`
	CreateTable      bool          `twg:"create_table" default:"true" doc:"create the table if it is missing"`
	StoreSchema      string        `twg:"store_schema" default:"_twg" doc:"schema of the tables for coverage, cursors and epochs; created if it is missing" validate:"min=1,max=63"`
	Connections      int           `twg:"connections" doc:"connections that write at the same time, each stream always on the same one; unset: up to four, by partitions and cores" validate:"min=1,max=64"`
	MaxTxRows        int           `twg:"max_tx_rows" default:"10000" doc:"queued batches share a transaction up to this many rows" validate:"min=1"`
	MaxTxBytes       sdk.ByteSize  `twg:"max_tx_bytes" default:"8MiB" doc:"queued batches share a transaction up to this size" validate:"min=1KiB"`
	Linger           time.Duration `twg:"linger" default:"5ms" doc:"how long a transaction that is not full waits for more" validate:"min=0s,max=10s"`
	StatementTimeout time.Duration `twg:"statement_timeout" default:"5m" doc:"the server cancels a statement after this long, and twg retries it; 0s: never" validate:"min=0s"`
	ConnectTimeout   time.Duration `twg:"connect_timeout" default:"5s" doc:"time limit for one connection attempt" validate:"min=10ms"`
	MaxBackoff       time.Duration `twg:"max_backoff" default:"2s" doc:"longest pause between attempts to connect or write" validate:"min=50ms"`
	ConnectPatience  time.Duration `twg:"connect_patience" default:"15s" doc:"after this long without a connection the session fails, and the host opens another one" validate:"min=0s"`
	RefusalPatience  time.Duration `twg:"refusal_patience" default:"5m" doc:"how long a refused login, a missing privilege or a missing table is retried before the sink gives up; 0s: forever" validate:"min=0s"`

	DurableWithoutFsync bool `twg:"durable_without_fsync" default:"false" doc:"accept a server with fsync = off, because it makes commits durable in another way, as Neon does"`
}

// capabilities are those of a raw sink.
func (s Settings) capabilities(dial *pgdial.Dialer, name pgx.Identifier) sdk.Capabilities {
	return sdk.Capabilities{
		Durable:     true,
		Replayable:  true,
		Bulk:        true,
		OffsetStore: true,
		OwnCoverage: true,
		FindsRows:   true,
		Fencing:     true,
		Idempotent:  true,
		Shapes:      []sdk.Shape{sdk.ShapeRaw},
		Targets:     []string{"table " + s.Table + " at " + dial.Target()},
		GivesUp:     s.givesUp(),
		AnswerTime:  s.answerTime(),

		CanonicalTargets: canonical(dial, name),
		Memory:           s.memory(),
		SecondaryMemory:  s.asSecondary().memory(),
		RebuildStreams:   s.mostConnections(),
	}
}

func (s Settings) answerTime() sdk.AnswerTime {
	statement := cmp.Or(s.StatementTimeout, sdk.Unbounded)
	if s.ConnectTimeout > statement {
		return sdk.AnswerTime{Max: s.ConnectTimeout, Setting: "connect_timeout"}
	}
	return sdk.AnswerTime{Max: statement, Setting: "statement_timeout"}
}

func (s Settings) givesUp() []string {
	if !s.DurableWithoutFsync {
		return nil
	}
	return []string{"durable_without_fsync: a server with fsync = off is trusted. Unless it makes commits durable in another way, a power cut there loses records."}
}

// canonical is the table at each server that the DSN leads to.
func canonical(dial *pgdial.Dialer, name pgx.Identifier) []string {
	if len(name) == 1 {
		name = pgx.Identifier{dial.DefaultSchema(), name[0]}
	}
	out := dial.Canonical()
	for i := range out {
		out[i] = "table " + name.Sanitize() + " at postgres " + out[i]
	}
	return out
}

func (s Settings) dialOptions() pgdial.Options {
	return pgdial.Options{ConnectTimeout: s.ConnectTimeout, MaxBackoff: s.MaxBackoff, Patience: s.ConnectPatience, StatementTimeout: s.StatementTimeout,
		RefusalPatience: s.RefusalPatience, DurableWithoutFsync: s.DurableWithoutFsync}
}

// Configure implements sdk.Plugin. It opens no connection.
func (s *Sink) Configure(in sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	var set Settings
	diags := in.Decode(&set)
	if diags.HasErrors() {
		return sdk.Capabilities{}, diags
	}
	dial, err := pgdial.New(set.DSN, set.dialOptions())
	if err != nil {
		diags.Errorf("dsn", "The DSN cannot be read", "Correct it: "+err.Error()+".")
	} else if dial.UnknownNegotiation() {
		diags = append(diags, sdk.Diagnostic{Severity: sdk.SeverityWarning, Path: []string{"dsn"}, Summary: "Unknown sslnegotiation",
			Detail: `Set sslnegotiation or PGSSLNEGOTIATION to "postgres" or "direct". Any other value counts as "postgres".`})
	}
	name, err := rawtable.ParseName(set.Table)
	if err != nil {
		diags.Errorf("table", "Not a table's name", "Here one has to "+err.Error()+".")
	}
	if strings.ContainsAny(set.StoreSchema, "\"\x00") {
		diags.Errorf("store_schema", "Not a schema's name", "Write it without quotes.")
	}
	typed, more := set.typed(name, in.Contracts())
	if diags = append(diags, more...); diags.HasErrors() {
		return sdk.Capabilities{}, diags
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cfg = &config{set, dial, name, typed, newTroubles(set), new(sync.Map)}
	return s.cfg.capabilities(), diags
}
