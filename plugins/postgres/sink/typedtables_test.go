//go:build services

package sink

import (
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

func TestFewRowsOfManyTablesAreStillCopiedPastRulesAndTriggers(t *testing.T) {
	r := newTypedRig(t, "append", "create table seen (what text)",
		"create function note() returns trigger language plpgsql as $$begin insert into seen values ('statement'); return null; end$$")
	r.withTables(3)
	h := r.start(streamA)
	r.query("create rule also as on insert to t0 do also insert into seen values ('rule'); create trigger note after insert on t1 execute function note()")
	h.write(0, put(1, 1), put(1, 1).of(1), put(2, 2).of(1), put(1, 1).of(2))
	r.want("select what from seen", "statement")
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
