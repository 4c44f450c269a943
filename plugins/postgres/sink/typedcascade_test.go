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

func TestTypedUpsertShowsADeleteTriggerEveryRow(t *testing.T) {
	r := newTypedRig(t, "upsert")
	h := r.start()
	r.query(`alter table $T add gone boolean default false;
		create function mark() returns trigger language plpgsql as 'begin update $T set gone = true where id = old.id; return null; end';
		create trigger mark before delete on $T for each row execute function mark()`)
	h.write(0, put(1, 1), del(1))
	r.want("select id, amount, gone from $T", "1|1|t")
}

// Many tools declare every foreign key so. Statements are counted by a trigger.
func TestTypedUpsertStaysInBulkWhereNothingCascades(t *testing.T) {
	r := newTypedRig(t, "upsert", "create sequence statements")
	h := r.start()
	r.query(`create table child (parent bigint references $T on update cascade on delete restrict, other bigint references $T);
		create function tally() returns trigger language plpgsql as 'begin perform nextval(''statements''); return null; end';
		create trigger tally after insert on $T execute function tally()`)
	h.write(0, append(puts(0, 100), del(200))...)
	r.want("select last_value, (select count(*) from $T) from statements", "1|100")
}
