package main

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

var rebuiltStream = sdk.Stream{Cluster: "c", Topic: "t"}

// rowless is a raw sink whose positions have no records, and its secondary.
type rowless struct {
	sdk.Sink
	*ledger.Memory
	held      coverage.Set
	orphans   bool
	failovers int
	// asked is called before the secondary says what it holds, once it has been sent something.
	asked func(context.Context, *rowless) error
}

func (r *rowless) ingestUpTo(end int64) {
	r.Apply(ledger.Change{Deltas: []ledger.Delta{
		{Key: ledger.RawKey(rebuiltStream), Held: []coverage.Interval{{Next: end}}},
		{Key: ledger.Key{Lane: "copy", Stream: rebuiltStream}, Floor: end},
	}})
}

// failOver leaves a store that knows nothing of the secondary, which is empty.
func (r *rowless) failOver() {
	r.held, r.Memory = coverage.Set{}, ledger.NewMemory(ledger.Env{Now: time.Now, Random: rand.Read})
	r.Apply(ledger.Change{Deltas: []ledger.Delta{{Key: ledger.RawKey(rebuiltStream), Held: []coverage.Interval{{Next: 10}}}}})
}

// Streams fails over between two rounds of work, if one is left.
func (r *rowless) Streams(ctx context.Context) ([]sdk.Stream, error) {
	if r.failovers > 0 && r.held.End() > 0 {
		r.failovers--
		r.failOver()
	}
	return r.Memory.Streams(ctx)
}

func (*rowless) Replay(_ context.Context, w sdk.Window, _ func(*sdk.Batch) error) ([]sdk.Span, error) {
	return []sdk.Span{{Stream: w.Stream, From: w.From, Next: w.Next}}, nil
}

func (r *rowless) Held(ctx context.Context, _ []sdk.Stream) (_ []sdk.StreamCoverage, err error) {
	if r.held.End() > 0 {
		err = r.asked(ctx, r)
	}
	return []sdk.StreamCoverage{{Stream: rebuiltStream, Set: r.held.Clone()}}, err
}

func (r *rowless) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	return rowlessWriter{r, ses}, nil
}

type rowlessWriter struct {
	r   *rowless
	ses sdk.Session
}

func (w rowlessWriter) Write(_ context.Context, b *sdk.Batch) error {
	w.r.held.AddHeld(coverage.Interval{From: b.Spans[0].From, Next: b.Spans[0].Next})
	w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Durable, ""))
	return nil
}

func (rowlessWriter) Close(context.Context) error { return nil }

func (r *rowless) recover(ctx context.Context) (recoverResult, error) {
	return newRecoverer(recoverParts{
		lane: "copy", raw: r, store: r, sink: r, caps: sdk.Capabilities{OwnCoverage: true, Durable: true}, attempts: 3,
		recovery: config.Recovery{WindowRows: 100, WindowDuration: time.Minute, LeaseTTL: time.Second, Budget: 1 << 20, Interval: time.Second},
		limits:   sdk.DefaultLimits, log: slog.New(slog.DiscardHandler),
	}).Recover(ctx, recoverRequest{streams: streamPattern(""), to: sdk.MaxPosition, orphans: r.orphans}, func(recoverResult) {})
}

func TestTheLastCheckOfRecover(t *testing.T) {
	silent := func(ctx context.Context, _ *rowless) error { <-ctx.Done(); return ctx.Err() }
	for name, c := range map[string]struct {
		asked       func(context.Context, *rowless) error
		signalAfter time.Duration
		fails       string
	}{
		"a host ingests meanwhile": {func(_ context.Context, r *rowless) error { r.ingestUpTo(20); return nil }, time.Hour, ""},
		"the sink is away":         {func(context.Context, *rowless) error { return errors.New("away") }, time.Hour, "still there: ask sink copy what it holds: away"},
		"it is silent":             {silent, time.Hour, "no answer within 5m"},
		"a signal ends the wait":   {silent, time.Minute, ""},
		"it loses everything":      {func(_ context.Context, r *rowless) error { r.held = coverage.Set{}; return nil }, time.Hour, "after each of 3 rebuilds"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, began := &rowless{Memory: ledger.NewMemory(ledger.Env{Now: time.Now}), asked: c.asked}, time.Now()
			r.ingestUpTo(10)
			ctx, cancel := context.WithTimeout(t.Context(), c.signalAfter)
			defer cancel()
			got, err := r.recover(ctx)
			if c.fails == "" && (err != nil || got.Left > 0) || c.fails != "" && (err == nil || !strings.Contains(err.Error(), c.fails)) {
				t.Errorf("%s: %+v, %v; want the error %q", name, got, err, c.fails)
			}
			if took := time.Since(began); took > c.signalAfter {
				t.Errorf("%s: it ended %s after the signal", name, took-c.signalAfter)
			}
		})
	}
}

func TestATakeoverThatAFailoverHasUndoneIsRepeated(t *testing.T) {
	for failovers, fails := range []bool{false, false, false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := &rowless{orphans: true, failovers: failovers, asked: func(context.Context, *rowless) error { return nil }}
			r.failOver()
			got, err := r.recover(t.Context())
			if fails != (err != nil) || !fails && (got.Left > 0 || r.held.End() != 10) {
				t.Errorf("%d failovers: %+v, %v; the sink holds up to %d", failovers, got, err, r.held.End())
			}
		})
	}
}

func TestWhatAHostAddsIsNotTakenOver(t *testing.T) {
	first := &standing{index: map[sdk.Stream]int{rebuiltStream: 0}, raw: []*coverage.Set{{}}}
	first.raw[0].AddHeld(coverage.Interval{Next: 10})
	j := &recovering{request: recoverRequest{orphans: true}, first: first}
	for from, want := range map[int64]int{9: 1, 10: 0} {
		l := laneStream{stream: rebuiltStream, liveFloor: 5, missing: []coverage.Interval{{From: from, Next: 20}}}
		if got := j.orphanedAgain(&standing{lanes: []laneStanding{{streams: []laneStream{l}}}}); len(got) != want {
			t.Errorf("missing from %d: %v", from, got)
		}
	}
}
