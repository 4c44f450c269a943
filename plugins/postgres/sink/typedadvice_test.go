//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestTypedAdviceTurnsNumbersIntoTimes(t *testing.T) {
	root := newTypedRig(t, "append")
	for unit, n := range map[string]string{"seconds": "1767348000", "microseconds": "1767348000000000"} {
		root.sub(unit, func(r *typedRig) {
			r.query("create table $T (note float8); insert into $T values (" + n + ")")
			r.contracts[0].Columns[2].Type = instant("us")
			r.query(strings.Replace(r.refusesToStart("write that for seconds"), "seconds", unit, 1))
			r.want("select note = '2026-01-02 10:00Z' from $T", "t")
		})
	}
}

func TestTypedAdviceTurnsNumbersWithADefaultIntoDates(t *testing.T) {
	r := newTypedRig(t, "append", "create table orders (note integer default 0)", "insert into orders values (-1), (20455), (20260103), (260104)")
	r.contracts[0].Columns[2].Type = sdk.Type{Kind: sdk.TypeDate}
	const first = `alter table "public"."orders" alter column "note" drop default;`
	r.query(first + r.refusesToStart(first))
	r.want("select note from $T order by 1", "1969-12-31 2026-01-02 2026-01-03 2026-01-04")
}

func TestTypedAdviceAddsAKeyColumnBeforeItsIndex(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table orders (id integer primary key)", "insert into orders values (1)")
	c := &r.contracts[0]
	c.Columns[1].Nullable, c.PrimaryKey = false, []string{"id", "amount"}
	r.query(r.refusesToStart(`lacks the key column "amount"`) + "update $T set amount = 1")
	r.query(r.refusesToStart("needs a unique index"))
	r.start().write(0, put(1, 1), put(1, 2))
	r.want(amounts, "1|1 1|2")
}

func TestTypedAdviceReplacesTheConstraintThatIsDeferrable(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table orders (id integer primary key)", "alter table orders add constraint late unique (id) deferrable")
	r.query(r.refusesToStart(`drop constraint "late"`))
	r.start().write(0, put(1, 1), put(1, 2))
	r.want(amounts, "1|2")
}

// virtualize makes the column note virtual. Before PostgreSQL 18 only the catalog can say
// so, which is enough to make "drop expression" fail as it does there.
func (r *typedRig) virtualize(definition string) {
	if r.query("select current_setting('server_version_num')::integer >= 180000") == "t" {
		r.query("alter table $T add note " + definition + " virtual not null")
		return
	}
	r.query("alter table $T add note " + definition + ` stored not null;
		update pg_attribute set attgenerated = 'v' where attrelid = '$T'::regclass and attname = 'note'`)
}

func TestTypedAdviceKeepsTheValuesOfAGeneratedColumn(t *testing.T) {
	const definition = `varchar(9) collate "C" generated always as ('day ' || amount::text)`
	root := newTypedRig(t, "upsert")
	for name, add := range map[string]func(*typedRig){
		"stored":  func(r *typedRig) { r.query("alter table $T add note " + definition + " stored not null") },
		"virtual": func(r *typedRig) { r.virtualize(definition) },
	} {
		root.sub(name, func(r *typedRig) {
			r.query("create table $T (id bigint primary key, amount bigint); insert into $T values (1, 5), (2, 5)")
			add(r)
			r.contracts[0].EventTime = "note"
			r.query(r.refusesToStart("decides which row is replaced"))
			r.start().write(0, put(1, 1, "day 4"), put(2, 1, "day 6"))
			r.want("select id, amount, note from $T order by 1", "1|5|day 5 2|1|day 6")
			r.want("select format_type(atttypid, atttypmod), attcollation::regcollation, attnotnull from pg_attribute where attrelid = '$T'::regclass and attname = 'note'", `character varying(9)|"C"|t`)
		})
	}
}
