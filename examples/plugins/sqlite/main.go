// Command twg-plugin-sqlite is a sink that can gate, and that other sinks can be
// rebuilt from. Sessions and batching are sdk/sinkkit's, the rules of the offset
// store are sdk/ledger's, and what is left here is SQL.
package main

import (
	"context"
	"database/sql"
	"path/filepath"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
	"github.com/twg-io/twg/sdk/serve"
	"github.com/twg-io/twg/sdk/sinkkit"
)

func main() { serve.Main(&sink{}) }

type settings struct {
	Path     string        `twg:"path,required" validate:"min=1" doc:"database file on a local disk; its directory must exist"`
	LockWait time.Duration `twg:"lock_wait" default:"10s" validate:"min=1ms,max=24h" doc:"how long to wait while another process writes"`
}

// limits bound a transaction.
var limits = sinkkit.Limits{Rows: 10_000, Bytes: 8 << 20, Age: 5 * time.Millisecond}

type sink struct {
	ledger.Store // all of sdk.RecoveryStore but Prune

	db       database
	sessions sinkkit.Sessions[*sinkkit.Batcher]
}

var _ interface {
	sdk.Sink
	sdk.RecoveryStore
	sdk.Replayer
	sdk.Inventory
} = (*sink)(nil)

func (*sink) Describe() sdk.Description {
	return sdk.Description{Name: "sqlite", Version: "0.1.0", Kind: sdk.KindSink, Schema: sdk.SchemaOf(settings{}),
		Doc: "Raw records as rows of an SQLite database, once each, with the offset store in the same transaction."}
}

func (s *sink) Configure(in sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	var set settings
	diags := in.Decode(&set)
	path, err := filepath.Abs(set.Path)
	if err != nil {
		diags.Errorf("path", "The working directory is unknown", "Write an absolute path.")
	}
	s.db.path, s.db.lockWait, s.Store = path, set.LockWait, s.withLedger
	return sdk.Capabilities{
		Durable: true, Idempotent: true, Replayable: true, OffsetStore: true, Fencing: true, OwnCoverage: true,
		Shapes:     []sdk.Shape{sdk.ShapeRaw},
		Targets:    []string{"file " + path},
		AnswerTime: sdk.AnswerTime{Max: set.LockWait, Setting: "lock_wait"},
		Memory:     sdk.Memory{Usual: sdk.Garbage * (sdk.SinkCredit + 4*limits.Bytes), Frames: sdk.Garbage * 8, Replay: 16 << 20},
	}, diags
}

func (s *sink) withLedger(ctx context.Context, write bool, f func(*ledger.Tx) error) error {
	return s.db.transact(ctx, write, func(_ *sql.Tx, book *ledger.Tx) error { return f(book) })
}

// Held implements sdk.Inventory. The ledger notes rows alike in either role.
func (s *sink) Held(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	return s.Coverage(ctx, sdk.LaneRaw, streams)
}
