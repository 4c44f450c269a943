package recovery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/ledger"
	"github.com/twg-io/twg/test/lockstep"
)

// copyLane is the lane that these tests rebuild.
const copyLane = "copy"

// table is a store in memory that makes up the rows which it replays.
type table struct {
	*ledger.Memory
	streams []sdk.Stream
	floor   int64
	step    int64 // there is a record at every such position

	mu     sync.Mutex
	groups []int // the windows of each ReplayWindows
}

// newTable has n streams, of each of which raw holds rows positions.
func newTable(n int, rows int64) *table { return newTableIn(ledger.Env{Now: time.Now}, n, rows) }

func newTableIn(env ledger.Env, n int, rows int64) *table {
	s := &table{Memory: ledger.NewMemory(env), floor: rows, step: 1}
	for i := range n {
		x := sdk.Stream{Cluster: "c", Topic: fmt.Sprintf("t%d", i)}
		s.streams = append(s.streams, x)
		s.hold(sdk.LaneRaw, x, coverage.Interval{Next: rows})
		s.book(copyLane, x, ledger.Delta{Floor: rows})
	}
	return s
}

// ListStreams leaves out every stream that it may.
func (s *table) ListStreams(ctx context.Context, q sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	all, err := s.Streams(ctx)
	if q.Lacking == "" {
		return all, false, err
	}
	return slices.DeleteFunc(all, func(x sdk.Stream) bool {
		raw, _ := s.Memory.Coverage(ctx, sdk.LaneRaw, []sdk.Stream{x})
		return !lockstep.Lacks(s.lane(x).Set, raw[0].Set)
	}), false, err
}

func (s *table) book(lane string, x sdk.Stream, d ledger.Delta) {
	d.Key = ledger.Key{Lane: lane, Stream: x}
	s.Apply(ledger.Change{Deltas: []ledger.Delta{d}})
}

func (s *table) hold(lane string, x sdk.Stream, is ...coverage.Interval) {
	s.book(lane, x, ledger.Delta{Held: is})
}

func (s *table) setAside(x sdk.Stream, is ...coverage.Interval) {
	s.book(copyLane, x, ledger.Delta{SetAside: is})
}

func (s *table) lane(x sdk.Stream) sdk.StreamCoverage {
	got, _ := s.Coverage(context.Background(), copyLane, []sdk.Stream{x})
	return got[0]
}

func (s *table) windows() []sdk.RecoveryWindow {
	got, _ := s.Windows(context.Background(), copyLane)
	return got
}

// full counts the streams, from one on, of which the lane has everything.
func (s *table) full(from int) (n int) {
	for _, x := range s.streams[from:] {
		if s.lane(x).Set.Covers(coverage.Interval{Next: s.floor}) {
			n++
		}
	}
	return n
}

// Replay gives frames of 10 rows.
func (s *table) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	for at := w.From; at < w.Next; at += 10 * s.step {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		next := min(at+10*s.step, w.Next)
		var b frame.Builder
		b.Reset()
		for p := (at + s.step - 1) / s.step * s.step; p < next; p += s.step {
			b.Append(b.Stream(w.Stream), &frame.Record{Position: p, Value: []byte("v")})
		}
		buf, err := b.Encode(nil)
		if err != nil {
			return nil, err
		}
		v, err := frame.Open(buf)
		if err != nil {
			return nil, err
		}
		if err := f(&sdk.Batch{Frame: v, IDs: make([]byte, 16*v.NumRecords()), Spans: []sdk.Span{{Stream: w.Stream, From: at, Next: next}}}); err != nil {
			return nil, err
		}
	}
	return []sdk.Span{{Stream: w.Stream, From: w.From, Next: w.Next}}, nil
}

func (s *table) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, _ error) {
	s.mu.Lock()
	s.groups = append(s.groups, len(ws))
	s.mu.Unlock()
	for _, w := range ws {
		spans, err := s.Replay(ctx, w, f)
		if err != nil {
			return nil, err
		}
		read = append(read, spans...)
	}
	return read, nil
}

// deliveryOf is a delivery of some holes of one stream.
func deliveryOf(r *Worker, ses *session, s sdk.Stream, todo ...coverage.Interval) (*delivery, *leg) {
	d := r.newDelivery(time.Now().Add(time.Hour))
	d.ses = ses
	return d, d.add(&sdk.RecoveryWindow{Window: sdk.Window{Stream: s}}, todo)
}

// moody answers each batch at once, as answer says; 0: its process dies of it. sent
// counts by stream and position what it has confirmed.
type moody struct {
	sdk.Sink
	answer func(*sdk.Span) sdk.OutcomeKind
	sent   map[string]int
}

func (m *moody) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	return &moodyWriter{m, ses}, nil
}

type moodyWriter struct {
	m   *moody
	ses sdk.Session
}

func (*moodyWriter) Close(context.Context) error { return nil }

func (w *moodyWriter) Write(_ context.Context, b *sdk.Batch) error {
	s := &b.Spans[0]
	kind := w.m.answer(s)
	if kind == 0 {
		return w.dead()
	}
	for p := s.From; p < s.Next && kind == sdk.Durable; p++ {
		w.m.sent[fmt.Sprint(s.Stream.Topic, "/", p)]++
	}
	w.ses.Report(sdk.AllOutcome(w.ses.ID, b, kind, "because"))
	return nil
}

// dead is what a host is told of a process that has died.
func (w *moodyWriter) dead() error {
	err := &sdk.Error{Op: "write", Kind: sdk.KindRetryable, Scope: sdk.ScopePlugin, Err: errors.New("the plugin has died")}
	w.ses.Fail(err)
	return err
}

func newWorker(t *testing.T, store *table, answer func(*sdk.Span) sdk.OutcomeKind) (*Worker, *moody) {
	m := &moody{answer: answer, sent: map[string]int{}}
	w := New(Config{Lane: copyLane, Store: store, Raw: store, Bulk: store, Sink: m, LeaseTTL: 30 * time.Second, Interval: 5 * time.Second, WindowRows: 100,
		WindowDuration: 5 * time.Minute, Budget: 16 << 20, Attempts: 5, Alarm: func(string) {}, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(func() { w.Close(context.Background()) })
	return w, m
}
