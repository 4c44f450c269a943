package sink

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// portions keeps transactions small enough for the server's timeouts and its lock table. Over a slow link, with
// a slow trigger or with rows for many partitions, one of full size would fail and be repeated for ever.
type portions struct {
	timeout time.Duration
	most    int // jobs in a transaction; zero: all

	// Until wary, a portion grows by limit instead of timeout. Zero keeps it as it is.
	limit time.Duration
	wary  time.Time
}

// waryFor is how long a limit of the server is remembered. Meeting it costs a session, or fills
// the lock table for other clients too. But it may have been raised.
const waryFor = 5 * time.Minute

// tooMany returns the jobs of a transaction that was cancelled and rolled back.
type tooMany struct {
	jobs  []*sinkkit.Job
	cause string // the SQLSTATE
}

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
	code := verdict.Code(err)
	return len(jobs) > 1 && (code == queryCanceled || code == outOfMemory)
}

// write passes jobs on in their order, a portion at a time.
func (p *portions) write(ctx context.Context, jobs []*sinkkit.Job, write func(context.Context, []*sinkkit.Job) error) error {
	for len(jobs) > 0 {
		n, began := min(cmp.Or(p.most, len(jobs)), len(jobs)), time.Now()
		err := write(ctx, jobs[:n:n])
		if left, ok := errors.AsType[tooMany](err); ok {
			p.divide(left)
			jobs = slices.Concat(left.jobs, jobs[n:])
			continue
		}
		if verdict.Code(err) == transactionTimeout {
			return p.outlasted(n, time.Since(began), err)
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

func (p *portions) divide(t tooMany) {
	if t.cause == outOfMemory {
		p.limit, p.wary = 0, time.Now().Add(waryFor)
	}
	p.halve(len(t.jobs))
}

func (p *portions) halve(n int) {
	p.most = max(n/2, 1)
	slog.Info("a transaction ran out of time, memory or locks; writing fewer batches at a time", "batches", p.most)
}

// outlasted learns the server's transaction_timeout for the next session, since that ends the
// connection. The scope keeps the host from replacing the process.
func (p *portions) outlasted(n int, took time.Duration, err error) error {
	p.limit, p.wary = min(cmp.Or(p.timeout, took), took), time.Now().Add(waryFor)
	p.halve(n)
	return &sdk.Error{Kind: sdk.KindRetryable, Scope: sdk.ScopeSpan, Err: err}
}

// grow doubles a portion that was full, if twice as much would still be well in time.
func (p *portions) grow(n int, took time.Duration) {
	inTime := p.timeout == 0 || took < p.timeout/4
	if time.Now().Before(p.wary) {
		inTime = took < p.limit/4
	}
	if n == p.most && inTime {
		p.most *= 2
	}
}
