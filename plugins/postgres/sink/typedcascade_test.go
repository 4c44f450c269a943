//go:build services

package sink

import (
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// An amount names a row's parent. 3 moves from 1 to 2 before 1 is deleted, and 4 hangs on 3.
func TestTypedUpsertMovesARowBeforeItsParentIsDeleted(t *testing.T) {
	const partitioned = `create table $T (id bigint primary key, amount bigint, note text) partition by range (id);
		create table $T_all partition of $T default;`
	const tree = "alter table $T add foreign key (amount) references $T on delete cascade"
	root := newTypedRig(t, "upsert")
	for name, c := range map[string]struct {
		beforeStart, afterStart string
		then                    []event
	}{
		"many rows":          {"select", tree, puts(100, 170)},
		"changed again":      {"select", tree, []event{put(3, 2, "again")}},
		"partitioned":        {partitioned, tree, puts(100, 170)},
		"key to a partition": {partitioned + strings.ReplaceAll(tree, "$T", "$T_all"), "select", puts(100, 170)},
	} {
		root.sub(name, func(r *typedRig) {
			r.query(c.beforeStart)
			h := r.start()
			r.query(c.afterStart)
			h.write(0, put(1), put(2), put(3, 1), put(4, 3))
			h.write(4, slices.Concat([]event{put(3, 2), del(1)}, c.then)...)
			r.want("select id, amount from $T where id < 100 order by 1", "2| 3|2 4|3")
		})
	}
}

// family has the tables $T_customer and $T_invoice, whose amount refers to a customer.
func family(r *typedRig, references string) *typedHost {
	name := r.table
	r.table, r.contracts = name+"_{contract}", []sdk.Contract{named("customer", "orders"), named("invoice", "orders")}
	h := r.start()
	r.table = name
	r.query("alter table $T_customer add unique (amount); alter table $T_invoice add foreign key (amount) references $T_customer " + references)
	return h
}

func TestTypedUpsertKeepsTheOrderBetweenTablesThatCascade(t *testing.T) {
	root := newTypedRig(t, "upsert")
	const invoices = "select id, amount, note from $T_invoice"
	root.sub("on delete", func(r *typedRig) {
		h := family(r, "on delete cascade")
		h.write(0, put(1), put(2), put(10, 1, "big").of(1))
		h.write(3, put(10, 2).keeping(2).of(1), del(1))
		r.want(invoices, "10|2|big")
	})
	root.sub("on update", func(r *typedRig) {
		h := family(r, "(amount) on update cascade")
		h.write(0, put(1, 5))
		h.write(1, put(10, 5, "of 1").of(1), put(1, 6), put(2, 5))
		r.want(invoices, "10|6|of 1")
	})
}

func TestTypedUpsertLetsATableMarkWhatItDeletes(t *testing.T) {
	root := newTypedRig(t, "upsert")
	for name, sql := range map[string]string{
		"by trigger": `create function mark() returns trigger language plpgsql as 'begin update $T set gone = true where id = old.id; return null; end';
			create trigger mark before delete on $T for each row execute function mark()`,
		"by rule": "create rule mark as on delete to $T do instead update $T set gone = true where id = old.id",
	} {
		root.sub(name, func(r *typedRig) {
			r.query("create table $T (id bigint primary key, gone boolean default false)")
			h := r.start()
			r.query(sql)
			h.write(0, put(1, 1), del(1))
			r.want("select id, amount, gone from $T", "1|1|t")
		})
	}
}

func TestTypedUpsertTakesFewStatements(t *testing.T) {
	const tally = `create sequence $T_inserts;
		create function $T_tally() returns trigger language plpgsql as 'begin perform nextval(''$T_inserts''); return null; end';
		create trigger tally after insert on $T execute function $T_tally()`
	hot := slices.Repeat([]event{put(1, 1)}, 100)
	root := newTypedRig(t, "upsert")
	for name, c := range map[string]struct {
		action string
		events []event
		want   string // insert statements, rows, and the sum of their amounts
	}{
		"nothing cascades":     {"on update cascade on delete restrict", append(puts(0, 100), del(200)), "1|100|4950"},
		"nothing is deleted":   {"on delete cascade", puts(0, 100), "1|100|4950"},
		"around a cascade":     {"on delete cascade", slices.Concat(hot, []event{del(2)}, hot), "2|1|1"},
		"falling event times":  {"", falling(3), "3|70|210"},
		"more of them to come": {"", falling(5), "74|70|350"},
	} {
		root.sub(name, func(r *typedRig) {
			r.addEventTime()
			h := r.start()
			r.query(tally + "; create table $T_child (parent bigint references $T " + c.action + ")")
			h.write(0, c.events...)
			r.want("select (select last_value from $T_inserts), count(*), sum(amount) from $T", c.want)
		})
	}
}

// falling has n rows for each of 70 keys, with an event time and amount from n down.
func falling(n int) (out []event) {
	for i := range 70 * n {
		out = append(out, put(i%70, n-i/70, nil, n-i/70))
	}
	return out
}

// PostgreSQL 18 reports restrict with a code of its own. The trigger does so on any version.
func TestTypedUpsertRetriesADeleteThatAChildRestricts(t *testing.T) {
	root := newTypedRig(t, "upsert")
	for name, sql := range map[string]string{
		"by foreign key": "alter table $T add foreign key (amount) references $T on delete restrict",
		"by trigger": `create function restricts() returns trigger language plpgsql as
				'begin if exists (select from $T where amount = old.id) then raise restrict_violation; end if; return null; end';
			create trigger restricts after delete on $T for each row execute function restricts()`,
	} {
		root.sub(name, func(r *typedRig) {
			h := r.start()
			r.query(sql)
			h.write(0, put(1), put(2), put(3, 1))
			h.wantOutcome(h.batch(3, del(1), put(3, 2)), sdk.Durable, "")
			h.write(5, del(2))
			r.want(amounts, "2| 3|2")
			r.want("select position from $T_refused", "5")
		})
	}
}
