//go:build services

package sink

import (
	"regexp"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestAPublicationForAllTables(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"new", "upgraded", "upgraded by hand"} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, shared)
			if name != "new" {
				r.asLayoutTwo()
			}
			r.exec("create publication everything for all tables")
			if name == "upgraded by hand" {
				r.exec(documentedSQL(t, "Layouts", 0))
			}
			s := r.sink()
			e := r.acquire(s, "one", streamA)[0]
			r.open(s).deliver(span(t, e, 0, 10), span(t, e, 10, 20))
			r.prune(s, false, sdk.Prune{Below: 5})
			if n := r.number(`select count(*) from pg_class where relnamespace = '_twg'::regnamespace and relkind = 'r' and relreplident <> 'f' and pg_get_replica_identity_index(oid) is null`); n != 0 {
				t.Errorf("%d tables have no replica identity", n)
			}
		})
	}
}

func TestAnIdleSinkHoldsBackNoTransactionID(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.open(s).deliver(span(t, e, 0, 10))
	r.exec("delete from _twg.coverage")
	r.open(s).deliver(span(t, e, 0, 20), span(t, e, 20, 30)) // staged
	r.replay(s, streamA, 0, 30)
	if n := r.number("select count(*) from pg_class where relpersistence = 't'"); n != 0 {
		t.Errorf("%d temporary relations are left", n)
	}
	if n := r.number("select count(coalesce(backend_xmin, backend_xid)) from pg_stat_activity where datname = current_database() and application_name = 'twg'"); n != 0 {
		t.Errorf("%d snapshots are left", n)
	}
}

func TestRowLevelSecurity(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	e := r.acquire(r.sink(), "one", streamA)[0]
	plain, role := r.newRole()
	r.exec("grant usage on schema _twg to "+role, "grant all on all tables in schema _twg, public to "+role)
	s := plain.sink()
	ses := plain.open(s)
	r.exec("alter table raw enable row level security")
	ses.send(span(t, e, 0, 10))
	if err := ses.failure(); sdk.KindOf(err) != sdk.KindRetryable {
		t.Fatalf("the session that was open: %v", err)
	}
	_, err := plain.tryOpen(s)
	wantFatal(t, err, "no policy that lets the role insert")

	r.exec("create policy some_rows on raw using (position <> 7)")
	ses = plain.open(s)
	if out := ses.answer(ses.send(span(t, e, 0, 10)), 1); refusals(out[0]) != "[7]" || r.rows() != 9 {
		t.Errorf("%+v, %d rows", out, r.rows())
	}
	_, err = s.Prune(t.Context(), []sdk.Prune{{Stream: streamA, Below: 5}}, false)
	wantFatal(t, err, "may hide rows")
	_, err = s.Replay(t.Context(), sdk.Window{Stream: streamA, Next: 5}, func(*sdk.Batch) error { return nil })
	wantFatal(t, err, "may hide rows")

	r.exec(advice(err, 0))
	ses.deliver(span(t, e, 0, 20))
	if got := plain.replay(s, streamA, 0, 20).read + plain.prune(s, false, sdk.Prune{Below: 5}); got != "[0,20)floor 5 rows 5" {
		t.Error(got)
	}
}

// advice is statement number n of those that an error says to run.
func advice(err error, n int) string {
	return regexp.MustCompile("run: ([^;]*)").FindAllStringSubmatch(err.Error(), -1)[n][1]
}

func TestBothWaysOutOfAnEmptiedTable(t *testing.T) {
	t.Parallel()
	for _, empty := range []string{"truncate raw", "drop table raw; truncate _twg.targets"} {
		for way, from := range []int64{0, 10} {
			t.Run(empty, func(t *testing.T) {
				r := newRig(t, shared)
				s := r.sink()
				e := r.acquire(s, "one", streamA)[0]
				r.open(s).deliver(span(t, e, 0, 10), span(t, e, 20, 30))
				r.prune(s, false, sdk.Prune{Below: 4})
				r.exec(empty)
				_, err := r.tryOpen(s)
				wantFatal(t, err, "is empty")
				r.exec(advice(err, way))
				s = r.sink()
				got, err := s.Coverage(t.Context(), sdk.LaneRaw, []sdk.Stream{streamA})
				r.fatal(err)
				if set := got[0].Set; set.FirstHole() != from || len(set.Held()) != 0 {
					t.Errorf("it goes on at %d and holds %v, want %d and nothing", set.FirstHole(), set.Held(), from)
				}
				r.open(s).deliver(span(t, e, from, 40))
				if r.rows() != 40-from {
					t.Errorf("%d rows", r.rows())
				}
				r.exec("truncate raw")
				_, err = r.tryOpen(s)
				wantFatal(t, err, "is empty") // the answer was for one time
			})
		}
	}
}
