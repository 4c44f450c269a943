package sample

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// inbox is the sdk.Events of a source that is sampled. No method blocks.
type inbox struct {
	options SourceOptions
	visit   Visitor // nil: records are kept
	moved   chan struct{}

	mu      sync.Mutex
	waiting []sdk.Query
	runs    []*run // a run's number is its index plus 1
	topics  []sdk.Topic
	spent   int64
	notes   []string
	err     error
	// narrowed: runs were given up, since earlier ones suffice.
	narrowed bool
}

func (in *inbox) locked(f func()) {
	in.mu.Lock()
	defer in.mu.Unlock()
	f()
}

func (in *inbox) wake() {
	select {
	case in.moved <- struct{}{}:
	default:
	}
}

// run returns a finished one for a number that was never started.
func (in *inbox) run(number uint64) *run {
	if number-1 >= uint64(len(in.runs)) {
		return &run{ended: true}
	}
	return in.runs[number-1]
}

func (in *inbox) Limits() sdk.Limits {
	l := in.options.Limits
	l.CommitsNothing = true
	return l
}

func (in *inbox) WaitCredit(ctx context.Context) (int64, error) { return credit, ctx.Err() }

func (in *inbox) Assigned(_ context.Context, assignments []sdk.Assignment) error {
	defer in.wake()
	in.locked(func() {
		for _, a := range assignments {
			if in.options.Limits.Wants(a.Stream) {
				in.waiting = append(in.waiting, beginning(a))
			}
		}
	})
	return nil
}

// beginning is never the end of a stream: there would be nothing to see.
func beginning(a sdk.Assignment) sdk.Query {
	if a.Initial == sdk.StartTimestamp {
		return sdk.Query{Stream: a.Stream, At: a.Initial, TimestampMS: a.TimestampMS}
	}
	return sdk.Query{Stream: a.Stream, At: sdk.StartEarliest}
}

func (in *inbox) Batch(_ context.Context, b *sdk.Batch) error {
	defer b.Release()
	defer in.wake()
	in.locked(func() {
		in.spent += b.Bytes()
		for _, span := range b.Spans {
			in.take(b.Frame, span)
		}
	})
	return nil
}

// Lag counts only the first end of a run, so that a busy stream ends too.
func (in *inbox) Lag(lags []sdk.Lag) {
	in.locked(func() {
		for _, l := range lags {
			if r := in.run(l.Run); r.end == unknownEnd {
				r.end = l.End
				in.wake()
			}
		}
	})
}

func (in *inbox) Ended(runs []uint64) {
	defer in.wake()
	in.locked(func() {
		for _, number := range runs {
			in.run(number).ended = true
		}
	})
}

func (in *inbox) Lost(runs []uint64) { in.Ended(runs) }

func (in *inbox) Revoking(_ context.Context, runs []uint64, _ time.Time) error {
	in.Ended(runs)
	return nil
}

func (in *inbox) Gap(g sdk.Gap) {
	in.locked(func() {
		in.notes = append(in.notes, fmt.Sprintf("%s was read only up to position %d: %s.", g.Stream, g.Wanted, g.Reason))
	})
	in.Ended([]uint64{g.Run})
}

func (in *inbox) Topics(topics []sdk.Topic) {
	defer in.wake()
	in.locked(func() {
		in.topics = nil
		for _, t := range topics {
			if in.options.Limits.Wants(sdk.Stream{Topic: t.Name}) {
				in.topics = append(in.topics, t)
			}
		}
	})
}

func (in *inbox) Fail(err error) {
	defer in.wake()
	in.locked(func() { in.err = cmp.Or(in.err, err) })
}
