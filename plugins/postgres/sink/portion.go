package sink

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// portions keeps transactions small enough for statement_timeout. Over a slow link, or with a slow
// trigger, one of full size would be cancelled and repeated for ever.
type portions struct {
	timeout time.Duration
	most    int // jobs in a transaction; zero: all
}

// tooMany returns the jobs of a transaction that was cancelled and rolled back.
type tooMany []*sinkkit.Job

func (tooMany) Error() string { return "the transaction is to be divided" }

// givenUp returns jobs that go back to the host. The portions behind them follow, instead of
// waiting for the same lock one by one.
type givenUp struct {
	jobs   []*sinkkit.Job
	reason string
}

func (g *givenUp) Error() string { return g.reason }

// divisible reports whether fewer jobs at a time may succeed where these have failed.
func divisible(jobs []*sinkkit.Job, err error) bool {
	return len(jobs) > 1 && verdict.Code(err) == queryCanceled
}

// write passes jobs on in their order, a portion at a time.
func (p *portions) write(ctx context.Context, jobs []*sinkkit.Job, write func(context.Context, []*sinkkit.Job) error) error {
	for len(jobs) > 0 {
		n, began := min(cmp.Or(p.most, len(jobs)), len(jobs)), time.Now()
		err := write(ctx, jobs[:n:n])
		if left, ok := errors.AsType[tooMany](err); ok {
			p.halve(len(left))
			jobs = slices.Concat([]*sinkkit.Job(left), jobs[n:])
			continue
		}
		if g, ok := errors.AsType[*givenUp](err); ok {
			g.jobs = slices.Concat(g.jobs, jobs[n:])
		}
		if err != nil {
			return err
		}
		p.grow(n, time.Since(began))
		jobs = jobs[n:]
	}
	return nil
}

func (p *portions) halve(n int) {
	p.most = n / 2
	slog.Info("a statement was cancelled, as by statement_timeout; writing fewer batches at a time", "batches", p.most)
}

// grow doubles a portion that was full, if twice as much would still be well in time.
func (p *portions) grow(n int, took time.Duration) {
	if n == p.most && (p.timeout == 0 || took < p.timeout/4) {
		p.most *= 2
	}
}
