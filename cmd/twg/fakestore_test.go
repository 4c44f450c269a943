package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"os"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// vaultSettings configure a fake sink whose store is a file that a script has
// written.
type vaultSettings struct {
	State  string `twg:"state" doc:"file with the store's state"`
	Secret string `twg:"secret,sensitive" doc:"how to log in"`
	Mode   string `twg:"mode" doc:"hang: never answer; fail: refuse, with the secret; bare: claim no store"`
}

// vault is a primary-raw sink. It lists streams and windows as the script has
// them, and leaves the rest to the ledger.
type vault struct {
	ledger.Store
	set vaultSettings
}

// vaultState is the state in the file.
type vaultState struct {
	Streams []vaultStream
	Windows []vaultWindow
	Changes []ledger.Change // since the script wrote the file
}

type vaultStream struct {
	Topic     string
	Partition int32
	Held      []coverage.Interval
	Pruned    []coverage.Interval
	Floor     int64
	// Young is the first position that is not older than anything.
	Young int64
	Lanes map[string]vaultLane
}

type vaultLane struct {
	Held, Aside []coverage.Interval
	Floor       int64
}

type vaultWindow struct {
	sdk.RecoveryWindow
	Of int // index of the stream
}

func (v *vault) Describe() sdk.Description {
	return sdk.Description{Name: "vault", Version: "2.0", Kind: sdk.KindSink, Schema: sdk.SchemaOf(v.set)}
}

func (v *vault) Configure(s sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	v.Store = v.transact
	diags := s.Decode(&v.set)
	return sdk.Capabilities{
		Durable: true, Replayable: true, OffsetStore: v.set.Mode != "bare", Idempotent: true,
		Shapes: []sdk.Shape{sdk.ShapeRaw}, Targets: []string{"file " + v.set.State},
	}, diags
}

// Open must not be called: who asks the store opens no session.
func (v *vault) Open(context.Context, sdk.Session) (sdk.Writer, error) {
	return nil, sdk.Errorf(sdk.KindFatal, "open vault", "nobody should")
}

func (v *vault) Replay(context.Context, sdk.Window, func(*sdk.Batch) error) ([]sdk.Span, error) {
	return nil, sdk.Errorf(sdk.KindFatal, "replay vault", "nobody should")
}

func (v *vault) load(ctx context.Context) (s vaultState, err error) {
	switch v.set.Mode {
	case "hang":
		<-ctx.Done()
		return s, ctx.Err()
	case "fail":
		return s, sdk.Errorf(sdk.KindRetryable, "log in", "refused for %s", v.set.Secret)
	}
	text, err := os.ReadFile(v.set.State)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

func (s vaultStream) stream() sdk.Stream {
	return sdk.Stream{Cluster: "c", Topic: s.Topic, Incarnation: "1", Partition: s.Partition}
}

func (s vaultStream) change() ledger.Change {
	all := []ledger.Delta{{Key: ledger.RawKey(s.stream()), Held: s.Held, Floor: s.Floor}}
	for _, i := range s.Pruned {
		all[0].Void = append(all[0].Void, coverage.Void{Interval: i, Reason: coverage.Pruned})
	}
	for name, l := range s.Lanes {
		all = append(all, ledger.Delta{Key: ledger.Key{Lane: name, Stream: s.stream()}, Held: l.Held, SetAside: l.Aside, Floor: l.Floor})
	}
	return ledger.Change{Deltas: all}
}

func (s vaultState) begin() *ledger.Tx {
	var state ledger.State
	for _, x := range s.Streams {
		state.Apply(x.change())
	}
	for _, c := range s.Changes {
		state.Apply(c)
	}
	return state.Begin(ledger.Env{Random: rand.Read})
}

func (v *vault) transact(ctx context.Context, _ bool, f func(*ledger.Tx) error) error {
	s, err := v.load(ctx)
	if err != nil {
		return err
	}
	tx := s.begin()
	if err := f(tx); err != nil || tx.Change().Empty() {
		return err
	}
	s.Changes = append(s.Changes, tx.Change())
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return os.WriteFile(v.set.State, text, 0o644)
}

func (v *vault) Streams(ctx context.Context) (out []sdk.Stream, err error) {
	s, err := v.load(ctx)
	for _, x := range s.Streams {
		out = append(out, x.stream())
	}
	return out, err
}

func (v *vault) Windows(ctx context.Context, lane string) (out []sdk.RecoveryWindow, err error) {
	s, err := v.load(ctx)
	for _, w := range s.Windows {
		if w.Lane == lane {
			w.Stream = s.Streams[w.Of].stream()
			out = append(out, w.RecoveryWindow)
		}
	}
	return out, err
}

func (v *vault) Prune(ctx context.Context, ps []sdk.Prune, dryRun bool) (out []sdk.Pruned, err error) {
	err = v.transact(ctx, !dryRun, func(tx *ledger.Tx) error {
		out, err = tx.Prune(ps, dryRun, func(p sdk.Prune) (int64, int64, error) {
			s, err := v.load(ctx)
			to := s.oldEnough(p)
			return to, positions(below(tx.Raw(p.Stream).Set.Held(), to)), err
		})
		return err
	})
	return out, err
}

// oldEnough is how far the rows' age lets a prune go.
func (s vaultState) oldEnough(p sdk.Prune) int64 {
	if p.OlderThan.IsZero() {
		return p.Below
	}
	for _, x := range s.Streams {
		if x.stream() == p.Stream && !p.OlderThan.After(time.Now()) {
			return min(p.Below, x.Young)
		}
	}
	return 0
}
