package pipeline

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/typedtest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// fakeTable is a typed sink whose table refuses every hundredth row. store.mu guards it.
type fakeTable struct {
	fakeSink
	caps sdk.Capabilities
	// trouble is the chance of each: a refusal for now, a death after the write,
	// and a write that lands long after its session and lease.
	trouble float64
	dice    *rand.Rand
	// taken are the positions of rows and refused records, in the order of their writes.
	taken map[sdk.Stream][]int64
}

func newFakeTable(upserts bool) *fakeTable {
	f := &fakeTable{caps: storeCaps, dice: rand.New(rand.NewPCG(1, 2)), taken: map[sdk.Stream][]int64{}}
	f.caps.Upserts, f.caps.KeepsRefused, f.caps.OwnCoverage = upserts, true, true
	f.store, f.script = newStore(), f.write
	return f
}

// inBothModes runs f in virtual time, which a fakeTable needs.
func inBothModes(t *testing.T, f func(*testing.T, *fakeTable)) {
	for mode, upserts := range map[string]bool{"append": false, "upsert": true} {
		t.Run(mode, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { f(t, newFakeTable(upserts)) }) })
	}
}

func (f *fakeTable) tables(t *testing.T, c typedtest.Contracts, percent float64) *typed.Tables {
	tables := typed.New(typed.Config{Name: "db", Caps: f.caps, Contracts: c, MaxRefusedPercent: percent, Logger: quiet()})
	t.Cleanup(tables.Close)
	return tables
}

func (f *fakeTable) locked(do func()) {
	f.store.mu.Lock()
	defer f.store.mu.Unlock()
	do()
}

func (f *fakeTable) unlucky() (is bool) {
	f.locked(func() { is = f.dice.Float64() < f.trouble })
	return is
}

func (f *fakeTable) write(w *fakeWriter, b *sdk.Batch) bool {
	time.Sleep(time.Millisecond)
	r := sdk.AllOutcome(w.ses.ID, b, sdk.Retryable, "not now")
	commit := func() { f.locked(func() { f.commit(b, &r.Outcomes[0]) }) } // batches have one span here
	switch {
	case f.unlucky():
		w.ses.Report(r)
	case f.unlucky():
		time.AfterFunc(time.Minute, commit)
		w.ses.Fail(errors.New("cut off"))
	case f.unlucky():
		commit()
		w.ses.Fail(errors.New("died"))
	default:
		commit()
		w.ses.Report(r)
	}
	return true
}

func (f *fakeTable) commit(b *sdk.Batch, o *sdk.Outcome) {
	set, rows := f.store.set(o.Stream), typedtest.CleanRows(b)
	var kept []int64
	for _, row := range rows {
		if p := b.Frame.Position(row); p%100 == 7 {
			if kept = append(kept, p); b.Frame.Value(row) == nil {
				return
			}
		}
	}
	if f.caps.Upserts && o.From > set.FirstHole() {
		return
	}
	for _, r := range b.Typed.Refused {
		rows = append(rows, r.Row)
	}
	for _, row := range slices.Sorted(slices.Values(rows)) {
		if p := b.Frame.Position(row); !set.Covers(coverage.Interval{From: p, Next: p + 1}) {
			f.taken[o.Stream] = append(f.taken[o.Stream], p)
		}
	}
	f.store.hold(o.Stream, coverage.Interval{From: o.From, Next: o.Next})
	o.Kind, o.Reason, o.Kept = sdk.Durable, "", kept
}

// truncate forgets rows and coverage, and keeps the epochs.
func (f *fakeTable) truncate() {
	f.locked(func() {
		clear(f.taken)
		before := f.store.ledger.Snapshot()
		f.store.ledger = ledger.State{}
		for _, d := range before.Deltas {
			f.store.book(d.Stream, ledger.Delta{Epoch: d.Epoch})
		}
	})
}

// want checks that the table took exactly the positions in the ranges [from, next),
// given as pairs, and in this order if it upserts.
func (f *fakeTable) want(t *testing.T, s sdk.Stream, bounds ...int64) {
	t.Helper()
	var got, want []int64
	for pair := range slices.Chunk(bounds, 2) {
		for p := pair[0]; p < pair[1]; p++ {
			want = append(want, p)
		}
	}
	if f.locked(func() { got = slices.Clone(f.taken[s]) }); !f.caps.Upserts {
		slices.Sort(got)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%s: want the ranges %v, got %v", s, bounds, got)
	}
}

// fakeRaw is a primary-raw sink that makes up the rows of what it holds.
type fakeRaw struct {
	sdk.Sink
	*ledger.Memory
	// Replay leaves out both, and says that it has read the first.
	rowless, unreadable coverage.Interval
	grouped             atomic.Int64 // windows that were replayed with others
}

func newFakeRaw() *fakeRaw {
	r := &fakeRaw{Memory: ledger.NewMemory(ledger.Env{Now: time.Now, Random: cryptorand.Read})}
	r.Sink = sdk.Sync(&fakeSink{}, func(ctx context.Context, b *sdk.Batch) (sdk.Receipt, error) {
		s := b.Spans[0]
		return sdk.AllDurable(0, b), r.Record(ctx, sdk.LaneRaw, []sdk.CoverageRecord{{Stream: s.Stream, Epoch: s.Epoch, Held: []coverage.Interval{{From: s.From, Next: s.Next}}}})
	})
	return r
}

func (r *fakeRaw) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, err error) {
	covs, err := r.Coverage(ctx, sdk.LaneRaw, []sdk.Stream{w.Stream})
	if err != nil {
		return nil, err
	}
	held, window := covs[0].Set.Without([]coverage.Interval{r.unreadable}), coverage.Interval{From: w.From, Next: w.Next}
	for _, i := range held.Without([]coverage.Interval{r.rowless}).HeldWithin(window) {
		for at := i.From; at < i.Next && err == nil; at += 7 {
			next := min(at+7, i.Next)
			err = f(&sdk.Batch{Frame: makeFrame(w.Stream, at, next, 10), Spans: []sdk.Span{{Stream: w.Stream, From: at, Next: next}}})
		}
	}
	for _, i := range held.HeldWithin(window) {
		read = append(read, sdk.Span{Stream: w.Stream, From: i.From, Next: i.Next})
	}
	return read, err
}

func (r *fakeRaw) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	r.grouped.Add(int64(len(ws)))
	return replayEach(ctx, r, ws, f)
}

// everyTenth refuses one record of ten.
var everyTenth = typedtest.Contracts{Outcome: func(p int64) typed.Outcome {
	if p%10 == 5 {
		return typed.Refused
	}
	return typed.Clean
}}

// gatedBy is a pipeline into the table alone.
func gatedBy(topic *fakeTopic, table *fakeTable, tables *typed.Tables) Config {
	c := config(topic, &table.fakeSink)
	c.SinkCaps, c.Tables, c.SourceCaps.Origin = table.caps, tables, sdk.OriginReplayable
	return c
}

// behindRaw is a pipeline with the table as its secondary.
func behindRaw(topic *fakeTopic, raw *fakeRaw, table *fakeTable, tables *typed.Tables, role Role) Config {
	c := config(topic, nil)
	c.Sink, c.Role, c.UntilCaughtUp, c.OnGap, c.SinkCaps.Replayable = raw, role, false, GapContinue, true
	c.Secondaries = []Secondary{{Name: "db", Sink: table, Recovery: table, Caps: table.caps, Tables: tables, Buffer: 20 << 10, Attempts: 1}}
	c.Recovery.WindowRows, c.SinkCaps.Bulk = 40, true
	return c
}

// launch runs a pipeline until stop is called.
func launch(t *testing.T, c Config) (p *Pipeline, stop func()) {
	p = New(c)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := p.Run(ctx); err != nil {
			t.Error(err)
		}
	}()
	stop = func() { cancel(); <-done }
	t.Cleanup(stop)
	return p, stop
}

func (t *fakeTopic) keep(s sdk.Stream, from, next int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.starts[s], t.ends[s] = from, next
}
