package pipeline

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// wideSource sends frames that have one record of each of many partitions, as a
// broker with a trickle in all of them gives. Each span has strings of its own, as
// they come over the wire.
type wideSource struct {
	parts, size int
	frames      int // 0: without end
}

func (s *wideSource) Describe() sdk.Description { return sdk.Description{Name: "wide"} }
func (s *wideSource) Configure(sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	return sdk.Capabilities{}, nil
}

func (s *wideSource) stream(i int32) sdk.Stream {
	return sdk.Stream{Cluster: strings.Clone("MkU3OEVBNTcwNTJENDM2Qk"), Topic: strings.Clone("payments.orders.created.v1"), Incarnation: strings.Clone("01234567-89ab-cdef-0123-456789abcdef"), Partition: i}
}

func (s *wideSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	life, cancel := context.WithCancel(context.Background())
	var as []sdk.Assignment
	for i := range s.parts {
		as = append(as, sdk.Assignment{Stream: s.stream(int32(i)), Committed: sdk.NoPosition, Initial: sdk.StartEarliest})
	}
	return &wideReader{loadReader: loadReader{s: &loadSource{}, ev: ev, ctx: life, cancel: cancel}, s: s}, ev.Assigned(ctx, as)
}

type wideReader struct {
	loadReader
	s *wideSource
}

func (r *wideReader) Start(_ context.Context, sts []sdk.Start) error {
	r.wg.Go(func() {
		for n := int64(0); r.s.frames == 0 || n < int64(r.s.frames); n++ {
			if _, err := r.ev.WaitCredit(r.ctx); err != nil || r.ev.Batch(r.ctx, r.s.batch(sts, n)) != nil {
				return
			}
		}
	})
	return nil
}

func (s *wideSource) batch(sts []sdk.Start, at int64) *sdk.Batch {
	var fb frame.Builder
	fb.Reset()
	b := &sdk.Batch{}
	for _, st := range sts {
		k := s.stream(st.Stream.Partition)
		fb.Append(fb.Stream(k), &frame.Record{Position: at, Value: make([]byte, s.size)})
		b.Spans = append(b.Spans, sdk.Span{Stream: k, From: at, Next: at + 1, Run: st.Run, CompressedBytes: int64(s.size), ExpandedBytes: int64(s.size)})
	}
	b.Frame = encoded(&fb)
	return b
}

// The memory bound where frames have many spans and little else: what the budget is charged
// has to be what the heap holds.
func TestManySpansStayWithinTheBudget(t *testing.T) {
	const budget = 32 << 20
	for _, parts := range []int{1, 20, 400} {
		t.Run(fmt.Sprint(parts, " partitions"), func(t *testing.T) {
			sink := &loadSink{fakeSink: &fakeSink{store: newStore()}}
			sink.script = func(*fakeWriter, *sdk.Batch) bool { return true } // never answers
			never := flow.PressureConfig{MemoryDegraded: 2, MemoryCritical: 2, FillDegraded: 2, FillCritical: 2, Margin: .05, Empty: .05, CalmDown: time.Second, ClearFor: time.Second, RecoverFor: time.Second}
			p := New(Config{Name: "p", Owner: "me", Source: &wideSource{parts: parts, size: 20}, Sink: sink, SinkCaps: storeCaps, MemoryBudget: budget, ShutdownTimeout: time.Millisecond,
				FlowControl: FlowControl{WarmUp: flow.WarmUp{Fraction: 1}, Pressure: never}, SourceCaps: sdk.Capabilities{Position: sdk.PositionBroker}, Logger: quiet()})
			before := heap()
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- p.Run(ctx) }()
			for end := time.Now().Add(time.Minute); p.Status().Flow.Saturation < .95; {
				if time.Now().After(end) {
					t.Fatalf("the budget is never full: %+v", p.Status().Flow)
				}
				runtime.Gosched()
			}
			held, s := heap()-before, p.Status()
			t.Logf("%d batches: charged %.1f MiB, the heap holds %.1f", s.Observed.Batches, mebibytes(s.Flow.Used), mebibytes(held))
			if held > budget+budget/2 {
				t.Errorf("the heap holds %.1f MiB, with a budget of %.1f", mebibytes(held), mebibytes(budget))
			}
			cancel()
			<-done
		})
	}
}

func heap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func mebibytes(n int64) float64 { return float64(n) / (1 << 20) }

// A frame that its streams' names make larger than max_record_bytes has no record
// that is too large.
func TestNamesMakeNoRecordTooLarge(t *testing.T) {
	limits := sdk.DefaultLimits
	limits.MaxRecordBytes = 1 << 20
	src := &wideSource{parts: 1000, size: 1000, frames: 10}
	sink := &fakeSink{store: newStore()}
	p := New(Config{Name: "p", Owner: "me", Source: src, Sink: sink, SinkCaps: storeCaps, MemoryBudget: 16 << 20, Limits: limits,
		ShutdownTimeout: time.Second, SourceCaps: sdk.Capabilities{Position: sdk.PositionBroker}, Logger: quiet()})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()
	for {
		select {
		case err := <-done:
			t.Fatalf("it ended after %d records: %v", p.Status().Records, err)
		case <-time.After(10 * time.Millisecond):
		}
		if p.Status().Records == 10_000 {
			break
		}
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}
