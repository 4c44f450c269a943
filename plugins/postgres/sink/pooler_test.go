//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"
)

// pooled returns the same database behind a PgBouncer.
func (r *rig) pooled(settings ...string) *rig {
	b, err := shared.Bouncer(r.t.Context(), settings...)
	r.fatal(err)
	r.t.Cleanup(b.Close)
	return &rig{t: r.t, dsn: strings.Replace(r.dsn, shared.Addr(), b.Addr, 1)}
}

func TestPgBouncerInSessionMode(t *testing.T) {
	t.Parallel()
	direct := newRig(t, shared)
	r := direct.pooled()
	one, two := r.sink(), r.sink()
	e := r.acquire(one, "one", streamA)[0]
	old := r.open(one)
	old.deliver(span(t, e, 0, 10))
	const writers = " from _twg.backends join pg_stat_activity using (pid)"
	e = r.acquire(two, "two", streamA)[0]
	if direct.number("select count(*)"+writers) != 0 {
		t.Error("the old owner's backend was not ended")
	}
	ses := r.open(two)
	ses.deliver(span(t, e, 0, 20))

	// A backend that has gone back to the pool may be anybody's.
	pid := direct.number("select pid" + writers)
	r.fatal(ses.Close(t.Context()))
	eventually(t, "the pooler has reset the backend", func() bool {
		return direct.number("select count(*)"+writers+" where query = 'DISCARD ALL' and state = 'idle'") == 1
	})
	e = r.acquire(one, "one", streamA)[0]
	r.open(one).deliver(span(t, e, 0, 30))
	if direct.number(fmt.Sprint("select count(*) from pg_stat_activity where pid = ", pid)) != 1 || direct.rows() != 30 {
		t.Errorf("a backend that was no longer ours was ended, or %d rows are not 30", direct.rows())
	}
}

func TestPgBouncerThatCannotWorkIsRefusedAtOnce(t *testing.T) {
	t.Parallel()
	direct := newRig(t, shared)
	for _, c := range []struct{ settings, dsn, want string }{
		{"pool_mode = transaction", "", "set pool_mode = session"},
		{"pool_mode = transaction\nserver_round_robin = 1", "", "set pool_mode = session"},
		{"pool_mode = statement", "", "set pool_mode = session"},
		{"", "&work_mem=1MB", "work_mem); take it out of dsn"},
	} {
		t.Run(c.settings+c.dsn, func(t *testing.T) {
			r := (&rig{t: t, dsn: direct.dsn}).pooled(c.settings)
			if strings.Contains(c.settings, "transaction") { // two backends to choose from
				tx, err := r.connect().Begin(t.Context())
				r.fatal(err)
				r.exec("select")
				r.fatal(tx.Commit(t.Context()))
			}
			r.dsn += c.dsn
			_, err := r.tryOpen(r.sink())
			wantFatal(t, err, c.want)
		})
	}
}

func TestNothingIsCommittedWithoutSynchronousCommit(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	ses := r.open(r.sink())
	r.trigger("set synchronous_commit = off")
	ses.send(batchOf(t, piece{stream: streamA, next: 1}))
	wantFatal(t, ses.failure(), "synchronous_commit is no longer on")
	if r.rows() != 0 {
		t.Error("the row was committed")
	}
}

// People copy these from programs that share a pooler's backends.
func TestDriverOptionsInTheDSNChangeNothing(t *testing.T) {
	root := newTypedRig(t, "upsert")
	for _, option := range []string{"default_query_exec_mode=simple_protocol", "default_query_exec_mode=exec", "statement_cache_capacity=0",
		"default_query_exec_mode=cache_describe&description_cache_capacity=0"} {
		root.sub(option, func(r *typedRig) {
			r.dsn += "&" + option
			h := r.start(streamA)
			h.write(0, undecodable, put(1, 1), del(2))
			h.retry(0, put(3, 3))
			r.want(amounts, "1|1 3|3")
		})
	}
}
