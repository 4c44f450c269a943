package sink

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// job is a batch on its way. It answers a span when all its rows are settled.
type job struct {
	w      *writer
	batch  *sdk.Batch
	weight int64
	spans  []*span
	spanOf []*span // by the frame's row

	mu         sync.Mutex
	unanswered int
}

type span struct {
	*sinkkit.Part
	// open counts unsettled rows, and one more until the batch is packed.
	open    atomic.Int64
	outcome sdk.Outcome // under job.mu
}

func newJob(w *writer, b *sdk.Batch, parts []*sinkkit.Part) *job {
	j := &job{w: w, batch: b, weight: min(sinkkit.Weight(b), w.set.maxHeld()), spanOf: make([]*span, b.Frame.NumRecords()), unanswered: len(parts)}
	for _, p := range parts {
		s := &span{Part: p, outcome: p.Outcome(sdk.Durable, "")}
		s.open.Store(1)
		j.spans = append(j.spans, s)
		for row := range sinkkit.Rows(p.Rows) {
			j.spanOf[row] = s
		}
	}
	return j
}

// bySpan calls f for each run of n rows that belong to one span.
func (j *job) bySpan(rows []int, f func(s *span, n int64)) {
	start := 0
	for i, row := range rows {
		if s := j.spanOf[row]; i+1 == len(rows) || j.spanOf[rows[i+1]] != s {
			f(s, int64(i+1-start))
			start = i + 1
		}
	}
}

// Acked settles rows.
func (j *job) Acked(rows []int) {
	var done []*span
	j.bySpan(rows, func(s *span, n int64) { done = s.settle(n, done) })
	j.answer(done)
}

// packed says that no more rows will be sent.
func (j *job) packed() {
	var done []*span
	for _, s := range j.spans {
		done = s.settle(1, done)
	}
	j.answer(done)
}

// settle appends s to done if nothing else of it is open.
func (s *span) settle(rows int64, done []*span) []*span {
	if s.open.Add(-rows) == 0 {
		return append(done, s)
	}
	return done
}

func (j *job) answer(done []*span) {
	if len(done) == 0 {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	outcomes := make([]sdk.Outcome, len(done))
	for i, s := range done {
		outcomes[i] = s.final()
	}
	j.w.Report(j.batch.Seq, outcomes)
	if j.unanswered -= len(done); j.unanswered == 0 {
		j.w.held.Release(j.weight)
	}
}

func (s *span) final() sdk.Outcome {
	o := s.outcome
	slices.Sort(o.Kept)
	if len(o.Rejected) > 0 {
		slices.SortFunc(o.Rejected, func(a, b sdk.RejectedRow) int { return cmp.Compare(a.Position, b.Position) })
		o.Kind, o.Kept, o.Reason = sdk.Rejected, nil, fmt.Sprintf("position %d: %s", o.Rejected[0].Position, o.Rejected[0].Reason)
	}
	return o
}

// reject notes a record that no table will hold.
func (j *job) reject(row int, reason string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	o := &j.spanOf[row].outcome
	o.Rejected = append(o.Rejected, sdk.RejectedRow{Position: j.batch.Frame.Position(row), Reason: reason})
}

// noteKept tells the host of a row that it took for clean.
func (j *job) noteKept(row int) {
	j.mu.Lock()
	defer j.mu.Unlock()
	o := &j.spanOf[row].outcome
	o.Kept = append(o.Kept, j.batch.Frame.Position(row))
}
