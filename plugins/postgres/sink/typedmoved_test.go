//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const (
	counted    = "select count(*), count(distinct id) from $T"
	otherStore = `,"store_schema":"other"`
	// asRestored writes the rows anew, as loading a dump does.
	asRestored = "update _twg.targets set file = file"
)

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

func TestTypedRowsLeadToTheirPositions(t *testing.T) {
	for name, change := range map[string]func(*typedRig){
		"store_schema":         func(r *typedRig) { r.set = otherStore },
		"restored and renamed": func(r *typedRig) { r.query(asRestored); r.rename("b") },
	} {
		t.Run(name, func(t *testing.T) {
			inBothRoles(t, func(r *typedRig, gated ...sdk.Stream) {
				change(r)
				if gated == nil {
					r.start().write(3, put(3, 3)) // live rows come before rebuilt ones
				}
				r.query(firstWay(r.start(gated...).stopsAt(0)))
				r.start(gated...).write(0, puts(0, 5)...)
				r.want(counted, "5|5")
			})
		})
	}
}

func TestTypedRowsWithoutAStore(t *testing.T) {
	inBothRoles(t, func(r *typedRig, gated ...sdk.Stream) {
		r.start(gated...).write(3, puts(3, 20000)...)
		r.query("drop schema _twg cascade")
		r.query(lastWay(r.start(gated...).stopsAt(15000)))
		r.start(gated...).write(0, put(0, 0))
		r.want(counted, "20001|20000")
	})
}

func TestTypedPrefilledTableIsContinuedOrRefilled(t *testing.T) {
	inBothRoles(t, func(r *typedRig, gated ...sdk.Stream) {
		r.query("create table b as table orders; insert into b (id) values (9)")
		r.table = "b"
		h := r.start(gated...)
		h.write(3, put(3, 3))
		r.query("truncate b")
		h.write(0, put(0, 0))
	})
}

func TestTypedPipelinesShareATableAndATopic(t *testing.T) {
	r := newTypedRig(t, "append")
	r.start(streamA).write(0, event{}, put(1, 1))
	r.set = otherStore
	r.start(streamA).write(0, put(0, 0), event{})
	r.set, r.contracts = `,"store_schema":"third"`, []sdk.Contract{named("b")}
	r.start(streamA).write(0, puts(2, 4)...)
	r.contracts[0].Columns[2].Name, r.set = "pipeline", `,"store_schema":"trail"`
	r.start(streamA).write(0, puts(4, 6)...)
	r.want(counted, "6|6")
}

func TestTypedOidsOfADumpMeanNothing(t *testing.T) {
	r := newTypedRig(t, "append", "create table b as select 9::bigint id")
	r.start().write(0, put(0, 0))
	r.query("update _twg.targets set table_oid = 'b'::regclass")
	r.table = "b"
	r.start().write(0, put(0, 0))
}
