//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const counted = "select count(*), count(distinct id) from $T"

// inBothRoles begins with three rows in an appending table.
func inBothRoles(t *testing.T, f func(r *typedRig, gated ...sdk.Stream)) {
	for role, gated := range map[string][]sdk.Stream{"gating": {streamA}, "secondary": nil} {
		t.Run(role, func(t *testing.T) {
			r := newTypedRig(t, "append")
			r.start(gated...).write(0, puts(0, 3)...)
			f(r, gated...)
		})
	}
}

func (h *typedHost) stopsAt(position int) (advice string) {
	h.t.Helper()
	seq := h.send(h.batch(int64(position), put(position, position)))
	err := h.failure()
	if len(h.said(seq)) > 0 {
		h.t.Errorf("answered %+v", h.said(seq))
	}
	wantFatal(h.t.(*testing.T), err, "written twice")
	_, advice, _ = strings.Cut(err.Error(), "run: ")
	return advice
}

func firstWay(advice string) string { return strings.Split(advice, " To write")[0] }

func lastWay(advice string) string {
	ways := strings.Split(advice, "run: ")
	return ways[len(ways)-1]
}

func (r *typedRig) rename(name string) {
	r.query("alter table $T rename to " + name)
	r.table = name
}

func TestTypedRenamedTableTakesItsPositionsAlong(t *testing.T) {
	inBothRoles(t, func(r *typedRig, gated ...sdk.Stream) {
		for _, step := range [][2]string{{"rename to b", "b"}, {"rename to orders", "orders"}, {"set schema _twg", "_twg.orders"}} {
			r.query("alter table $T " + step[0])
			r.table = step[1]
			r.query(firstWay(r.refusesToStart("was renamed")))
			r.start(gated...).write(0, puts(0, 4)...)
			r.want(counted, "4|4")
		}
	})
}

// A hypertable of TimescaleDB is such a table.
func TestTypedRenamedTableWhoseHeirsHaveTheRows(t *testing.T) {
	inBothRoles(t, func(r *typedRig, _ ...sdk.Stream) {
		r.query("create table chunk () inherits ($T); insert into chunk select * from only $T; truncate only $T")
		r.rename("b")
		r.refusesToStart("was renamed")
	})
}

func TestTypedRenamedTableMayBeWrittenAgain(t *testing.T) {
	inBothRoles(t, func(r *typedRig, gated ...sdk.Stream) {
		r.rename("b")
		r.query(lastWay(r.refusesToStart("was renamed")))
		r.start(gated...).write(0, puts(0, 3)...)
		r.want(counted, "6|3")
		r.query("truncate $T")
		r.rename("c")
		r.start(gated...).write(0, puts(0, 3)...)
		r.want(counted, "3|3")
	})
}

func TestTypedRenamedTableByTopicWithOnlyInsert(t *testing.T) {
	r := newTypedRig(t, "append", "create schema _twg")
	as, role := r.newRole()
	r.query("grant usage, create on schema _twg, public to " + role)
	r.dsn, r.table, r.contracts[0].Topics = as.dsn, "{topic}", nil
	r.start().write(0, put(0, 0))
	r.query("revoke select on orders from " + role + "; alter table orders rename to new_orders")
	r.table = "new_{topic}"
	r.query(firstWay(r.start().stopsAt(0)))
	r.start().write(0, puts(0, 2)...)
	r.want("select id from new_orders order by 1", "0 1")
}

func TestTypedTableThatReplacesAnotherBringsItsPositions(t *testing.T) {
	for _, rows := range []int{2, 4} {
		t.Run(fmt.Sprint(rows), func(t *testing.T) {
			inBothRoles(t, func(r *typedRig, gated ...sdk.Stream) {
				r.table = "refilled"
				r.start(gated...).write(0, puts(0, rows)...)
				r.query("drop table orders")
				r.rename("orders")
				r.query(firstWay(r.refusesToStart("was renamed")))
				r.start(gated...).write(0, puts(0, 5)...)
				r.want(counted, "5|5")
			})
		})
	}
}

func TestTypedOidsOfADumpMeanNothing(t *testing.T) {
	r := newTypedRig(t, "append", "create table b as select 9::bigint id")
	r.start().write(0, put(0, 0))
	r.query("update _twg.targets set table_oid = 'b'::regclass")
	r.table = "b"
	r.start().write(0, put(0, 0))
}

func TestTypedSwappedTableIsPointedOutOnce(t *testing.T) {
	for _, mode := range []string{"append", "upsert"} {
		t.Run(mode, func(t *testing.T) {
			r := newTypedRig(t, mode)
			r.table = fmt.Sprint("swapped", databases.Add(1))
			h := r.start()
			const swap = "create table copied (like $T including all); drop table $T; alter table copied rename to $T"
			for i, step := range []struct {
				sql      string
				warnings int
			}{{"vacuum full $T", 0}, {"drop table $T", 0}, {swap, 1}, {"alter table $T add more text", 1},
				{"update _twg.targets set file = file; " + swap, 1}, {swap, 2}} { // the update is like a restore
				r.query(step.sql)
				h.write(int64(i), put(i, i))
				if n := waits.count("another table has taken.*" + r.table + `"`); n != step.warnings {
					t.Fatalf("%d warnings after %s", n, step.sql)
				}
			}
		})
	}
}
