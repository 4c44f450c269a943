//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestATableChangesBeforeAnotherConnectionWritesIt(t *testing.T) {
	for change, want := range map[string]string{
		"alter table $T alter amount type numeric": "1|1 2|2",
		"alter table $T drop amount":               "1| 2|2",
		"drop table $T":                            "2|2",
		"drop table $T_refused":                    "1|1 2|2",
		"drop table $T_deleted":                    "1|1 2|2",
	} {
		t.Run(change, func(t *testing.T) {
			r := newTypedRig(t, "upsert")
			r.role = sdk.RoleGating
			other := sdk.Stream{Cluster: streamA.Cluster, Topic: streamA.Topic, Partition: 9}
			h := r.start(streamA, other)
			h.write(0, put(1, 1))
			r.query(change)
			h.on(other).write(0, put(2, 2), undecodable, del(3))
			r.want(amounts, want)
			r.want("select (select count(*) from $T_refused), (select count(*) from $T_deleted), count(distinct pid) from _twg.backends", "1|1|2")
		})
	}
}

func TestOnlyFewSmallRowsOfPlainTablesAreInserted(t *testing.T) {
	for name, c := range map[string]struct {
		options, then string
		events        []event
		copied        string
	}{
		"few":           {"", "", puts(0, 15), "f"},
		"more":          {"", "", puts(0, 16), "t"},
		"large":         {"", "", []event{put(1, 1, strings.Repeat("x", 32<<10))}, "t"},
		"a rule":        {"", "create rule r as on insert to t0 do also notify n", puts(0, 2), "t"},
		"a foreign key": {"", "alter table t0 add unique (id), add parent bigint references t0 (id)", puts(0, 2), "t"},
		"partitions":    {"partition by range (id)", "create table rest partition of t0 default", puts(0, 2), "t"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newTypedRig(t, "append", "create table t0 (id bigint, how text default current_query()) "+c.options+"; "+c.then)
			r.withTables(3)
			r.start(streamA).write(0, append(c.events, put(1, 1).of(1), put(1, 1).of(2))...)
			r.want("select distinct how like '%from stdin%' from t0", c.copied)
		})
	}
}

func TestATableThatIsLockedAfterItsTrialDoesNotHoldUpTheStart(t *testing.T) {
	r := newTypedRig(t, "append")
	r.withTables(2)
	r.start().abort()
	r.set = `,"connections":2,"statement_timeout":"20s"`
	r.query(`create function hold() returns trigger set lock_timeout = 0 language plpgsql as 'begin perform pg_advisory_xact_lock(99); return new; end';
		create trigger hold before insert on t1_refused for each row execute function hold(); select pg_advisory_lock(99)`)
	s, opened := r.sink(), make(chan error)
	go func() {
		_, err := r.tryOpen(s)
		opened <- err
	}()
	r.awaitBlocked(1)
	r.query("begin; lock table t0; select pg_advisory_unlock(99)")
	r.fatal(<-opened)
}

func TestFewRowsGoBeforeTheManyOfALaterTable(t *testing.T) {
	r := newTypedRig(t, "upsert", "create sequence turn")
	r.withTables(3)
	h := r.start(streamA)
	for _, c := range r.contracts {
		r.query("alter table " + c.Name + " add turn bigint default nextval('turn')")
	}
	events := []event{put(1, 1)}
	for _, e := range puts(0, 100) {
		events = append(events, e.of(1))
	}
	h.write(0, append(events, put(1, 1).of(2))...)
	r.want("select (select turn from t0), count(*), (select turn from t2) from t1", "1|100|102")
}
