//go:build services

package sink

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// eightAtOnce makes one transaction of eight batches of a row.
const eightAtOnce = `,"linger":"10s","max_tx_rows":8`

// timeForThreeRows stands for statement_timeout, whatever the machine's speed.
func timeForThreeRows(table string) string {
	return `create function f() returns trigger language plpgsql as $$ begin
		if length(set_config('t.rows', concat(current_setting('t.rows', true), 'x'), true)) > 3 then raise query_canceled; end if; return new; end $$;
		create trigger f before insert on ` + table + ` for each row execute function f()`
}

func (s *session) wantEight(kind sdk.OutcomeKind, batch func(position int64) *sdk.Batch) {
	var sent []uint64
	for position := range int64(8) {
		sent = append(sent, s.send(batch(position)))
	}
	for _, seq := range sent {
		if o := s.answer(seq, 1)[0]; o.Kind != kind {
			s.t.Fatalf("batch %d: %+v", seq, o)
		}
	}
}

func TestATransactionThatTimesOutIsDivided(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	r.set = eightAtOnce
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.exec(timeForThreeRows("raw"))
	r.open(s).wantEight(sdk.Durable, func(p int64) *sdk.Batch { return span(t, e, p, p+1) })
	if rows, got := r.rows(), r.held(s, streamA); rows != 8 || got != held(0, 8) {
		t.Errorf("%d rows, and %s held", rows, got)
	}
}

func TestATransactionThatFillsTheLockTableIsDivided(t *testing.T) {
	r := newTypedRig(t, "append")
	r.set = eightAtOnce
	h := r.start(streamA)
	r.query(strings.Replace(timeForThreeRows("$T"), "query_canceled", "out_of_memory", 1))
	h.wantEight(sdk.Durable, func(p int64) *sdk.Batch { return h.batch(p, put(int(p), 1)) })
	r.want(counted, "8|8")
}

// The proxy stands for transaction_timeout, which older servers lack.
func TestSessionsAfterATransactionTimeoutWriteLessAtATime(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	p := newProxy(t, shared.Addr())
	r.dsn, r.set = p.dsn(r.dsn), eightAtOnce
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.exec(timeForThreeRows("raw"))
	p.set(func() { p.errorCode = "25P04" })
	for range 2 { // of eight and of four
		ses := r.open(s)
		for at := range int64(8) {
			ses.send(span(t, e, at, at+1))
		}
		if err, _ := errors.AsType[*sdk.Error](ses.failure()); err == nil || err.Kind != sdk.KindRetryable || err.Scope != sdk.ScopeSpan {
			t.Fatalf("the host would not keep the process after %v", ses.failure())
		}
	}
	ses := r.open(s)
	for at := range int64(8) {
		ses.send(span(t, e, at, at+1))
	}
	eventually(t, "the first portion is written", func() bool { return r.rows() >= 2 })
}

func TestPortionsStayBelowATransactionTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := portions{timeout: time.Hour}
		_ = p.write(t.Context(), make([]*sinkkit.Job, 8), func(context.Context, []*sinkkit.Job) error {
			<-time.After(time.Minute)
			return &pgconn.PgError{Code: "25P04"}
		})
		if got := attempts(t, &p, 10*time.Second); got != "[4 4]" {
			t.Error(got)
		}
	})
}

func TestPortionsGrowAgainOnlyLongAfterALimitOfTheServer(t *testing.T) {
	for name, cause := range map[string]error{
		"transaction_timeout": &pgconn.PgError{Code: transactionTimeout},
		"lock table":          tooMany{make([]*sinkkit.Job, 4), outOfMemory},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := portions{timeout: time.Hour}
			_ = p.write(t.Context(), make([]*sinkkit.Job, 4), func(_ context.Context, jobs []*sinkkit.Job) error {
				if <-time.After(time.Second); len(jobs) > 2 {
					return cause
				}
				return nil
			})
			soon := attempts(t, &p, time.Second)
			<-time.After(waryFor)
			if got := soon + attempts(t, &p, time.Second); got != "[2 2 2 2][2 4 2]" {
				t.Errorf("%s: %s", name, got)
			}
		})
	}
}

func TestALimitOfTheServerComesWithAdvice(t *testing.T) {
	for want, cause := range map[string]*pgconn.PgError{
		"raise the sink's statement_timeout": {Code: queryCanceled},
		"raise transaction_timeout":          {Code: "25P04"},
		"raise the server's max_locks":       {Code: "53200", Hint: `You might need to increase "max_locks_per_transaction".`},
	} {
		if err := advise(cause); !strings.Contains(err.Error(), want) {
			t.Error(err)
		}
	}
}

func TestABatchThatAloneMeetsALimitGoesBackWithAdvice(t *testing.T) {
	r := newTypedRig(t, "append")
	raw, typed := r.open(r.rig.sink()), r.start()
	r.query(timeForThreeRows("raw") + "; create trigger f before insert on $T for each row execute function f()")
	const advice = "raise the sink's statement_timeout"
	typed.wantOutcome(typed.batch(0, puts(0, 4)...), sdk.Retryable, advice)
	if o := raw.answer(raw.send(span(t, sdk.Epoch{}, 0, 4)), 1)[0]; !strings.Contains(o.Reason, advice) {
		t.Error(o.Reason)
	}
	if got := whyGivenUp(&pgconn.PgError{Hint: "max_locks_per_transaction"}); !strings.Contains(got, raiseLocks) {
		t.Error(got)
	}
}

func TestATypedTransactionThatTimesOutIsDivided(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.set = eightAtOnce
	h := r.start(streamA)
	r.query(timeForThreeRows("$T"))
	h.wantEight(sdk.Durable, func(p int64) *sdk.Batch { return h.batch(p, put(int(p), 1)) })
	r.want("select count(*) from $T", "8")
}

func TestBatchesThatAllTimeOutGoBackTogether(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.set = eightAtOnce
	h := r.start(streamA)
	r.query(`create sequence attempts; create function f() returns trigger language plpgsql as $$ begin perform nextval('attempts'); raise query_canceled; end $$;
		create trigger f before insert on $T for each row execute function f()`)
	h.wantEight(sdk.Retryable, func(p int64) *sdk.Batch { return h.batch(p, put(int(p), 1)) })
	r.want(fmt.Sprint("select count(*) from attempts where last_value between 4 and ", tries), "1") // 8, 4, 2, then 1
}

func TestPortionsFollowTheSpeedOfTheLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := portions{timeout: time.Minute}
		for _, step := range []struct {
			perJob time.Duration
			want   string
		}{{25 * time.Second, "[8 4 2 2 2 2]"}, {25 * time.Second, "[2 2 2 2]"}, {time.Second, "[2 4 2]"}, {time.Second, "[8]"}} {
			if got := attempts(t, &p, step.perJob); got != step.want {
				t.Errorf("at %v for a job: %s, want %s", step.perJob, got, step.want)
			}
		}
	})
}

// attempts lists the sizes of the transactions that eight jobs take.
func attempts(t *testing.T, p *portions, perJob time.Duration) string {
	var sizes []int
	_ = p.write(t.Context(), make([]*sinkkit.Job, 8), func(_ context.Context, jobs []*sinkkit.Job) error {
		sizes = append(sizes, len(jobs))
		takes := time.Duration(len(jobs)) * perJob
		if <-time.After(takes); takes > p.timeout {
			return tooMany{jobs, queryCanceled}
		}
		return nil
	})
	return fmt.Sprint(sizes)
}
