//go:build services

package sink

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const layoutOf = `select attname, format_type(atttypid, atttypmod), attnotnull, col_description(attrelid, attnum)
	from pg_attribute where attrelid = '$T'::regclass and attnum > 0 and attname !~ '^_twg' order by attnum`

func TestTypedTableIsMadeAndExtendedAtTheStart(t *testing.T) {
	r := newTypedRig(t, "upsert", "set timezone = 'UTC'")
	c := &r.contracts[0]
	c.Doc, c.Columns[1].Doc, c.Columns[2].Name = `it's \`, "cents", `a "b" $1 %s`
	r.start().write(0, put(1, 1, "x"))
	r.want("select obj_description(conrelid), pg_get_constraintdef(oid) from pg_constraint where conrelid = 'orders'::regclass and contype = 'p'", `it's \|PRIMARY KEY (id)`)
	c.Columns[2] = sdk.Column{Name: "at", Type: instant("ns")}
	h := r.start()
	r.want(layoutOf, `id|bigint|t| amount|bigint|f|cents a "b" $1 %s|text|f| at|timestamp with time zone|f| at_ns|smallint|f|nanoseconds to add to at`)
	h.write(1, put(1, 2, "1969-12-31T23:59:59.999999998Z"))
	r.want(`select "a ""b"" $1 %s", at, at_ns from orders`, "x|1969-12-31 23:59:59.999999+00|998")
}

func TestTypedAdviceMendsATableThatDoesNotFit(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.set = `,"create_table":false`
	for words, sql := range map[string]string{
		"there is none":          "select",
		"is no type for int64":   "create table $T (id bigint primary key, amount money)",
		"is no type for string":  "create table $T (id bigint primary key, note name)",
		"is no type for bigint":  "create table $T (id bigint primary key, _twg_position numeric)",
		"is not in the contract": "create table $T (id bigint primary key, more text not null)",
		"needs a unique index":   "create table $T (id bigint, amount bigint, unique (id, amount), unique (amount) include (id))",
		"is an identity":         "create table $T (id bigint primary key, amount bigint generated always as identity)",
		"is generated":           "create table $T (id bigint primary key generated always as (1) stored)",
	} {
		r.sub(words, func(r *typedRig) {
			r.query(sql)
			r.query(r.refusesToStart(words))
			r.start().write(0, put(1, 2))
			r.want(amounts, "1|2")
		})
	}
}

func TestTypedAdviceReplacesAnEarlierKey(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.query("create table $T (id bigint, amount bigint primary key)")
	r.query(r.refusesToStart("needs a unique index"))
	r.start().write(0, put(1, 2), put(2, 2))
	r.want(amounts, "1|2 2|2")
}

func TestTypedAdviceWidensANarrowColumn(t *testing.T) {
	r := newTypedRig(t, "upsert")
	c := &r.contracts[0]
	c.Columns[1], c.Columns[2] = nullable("narrow_count", "int64"), sdk.Column{Name: "narrow_price", Type: decimal(4, 3)}
	r.query("create table $T (id bigint primary key, narrow_count integer, narrow_price numeric(4,2)); insert into $T values (1, 1, 99.99)")
	r.start()
	for _, column := range c.Columns[1:3] {
		r.query(waits.await(t, column.Name+`" is .* will be refused.* run: (.*)`)[1])
	}
	r.start().write(0, put(2, 1<<40, "1.234"))
	r.want("select narrow_count, narrow_price from $T order by id", "1|99.990 1099511627776|1.234")
}

const partitionDeleted = "alter table $T_deleted rename to $T_old; create table $T_deleted (like $T_old including all) partition by hash (key_id)"

func TestTypedTablesAreTriedAtTheStart(t *testing.T) {
	r := newTypedRig(t, "upsert")
	for sql, words := range map[string]string{
		"alter table $T set unlogged":                                    "unlogged",
		"alter table $T_refused set unlogged":                            "unlogged",
		"alter table $T_refused drop payload":                            "twg cannot use",
		"alter table $T_refused alter timestamp_ms type date using null": "twg cannot use",
		"alter table $T_refused add more text not null":                  "twg cannot use",
		"drop table $T_deleted; select 1 into $T_deleted":                "twg cannot use",
		"create table $T_child () inherits ($T_deleted)":                 "must be a plain table",
		partitionDeleted: "must be a plain table",
		"drop table $T; create view $T as select": "not a table",
	} {
		r.sub(sql, func(r *typedRig) {
			r.start()
			r.query(sql)
			r.refusesToStart(words)
		})
	}
}

func TestTypedTableOfSomebodyElse(t *testing.T) {
	r := newTypedRig(t, "", "create domain required as integer not null", "create schema _twg")
	as, role := r.newRole()
	r.query("grant usage, create on schema _twg to " + role + "; alter default privileges grant select, insert, update, delete on tables to " + role)
	r.dsn = as.dsn
	for _, r.mode = range []string{"append", "upsert"} {
		r.sub(r.mode, func(r *typedRig) {
			r.query(`create table $T (origin text not null default 'twg', amount required, id integer generated always as identity primary key,
				twice integer generated always as (2 * amount) stored) partition by hash (id); create table $T_0 partition of $T for values with (modulus 1, remainder 0)`)
			r.query(r.refusesToStart(`add column if not exists "note" text`))
			h := r.start()
			h.write(0, puts(0, 70)...)
			r.query("alter table $T enable row level security")
			r.refusesToStart("has no policy")
			r.query("create policy p on $T using (amount <> 150)")
			h.write(70, puts(70, 140)...)
			h.write(140, puts(140, 210)...)
			r.want(kept, "150|sink|")
			r.want("select count(*), max(twice), min(origin) from $T", "209|418|twg")
			if r.mode == "upsert" {
				h.deliver(h.batch(210, append(puts(2, 70), del(0), put(1, nil, "x").keeping(1))...))
				r.want("select id, amount, note from $T where id < 2", "1|1|x")
			}
			r.query("revoke insert on $T from " + role)
			if _, err := r.tryOpen(r.sink()); err == nil || !strings.Contains(err.Error(), "permission denied") {
				r.t.Errorf("without insert: %v", err)
			}
		})
	}
}

func TestTypedTableMayChangeUnderASession(t *testing.T) {
	r := newTypedRig(t, "append")
	h := r.start(streamA)
	r.query("begin; alter table orders alter amount type numeric")
	seq := h.send(h.batch(0, put(1, 7))) // as an int64, the server would read 0
	r.awaitBlocked(1)
	r.query("commit")
	h.answer(seq, 1)
	r.want(amounts, "1|7")
	for i, sql := range []string{"truncate orders", "drop table orders, orders_refused", "delete from orders; alter table orders drop amount"} {
		r.query(sql)
		h.write(int64(i+1), put(2, 8))
		r.want(amounts, "2|8")
	}
	r.query("truncate orders")
	r.start(streamA).write(3, put(2, 8), put(3, 9))
	r.want(amounts, "3|9")
}

func TestTypedSecondaryIsFilledAnewAsDocumented(t *testing.T) {
	r := newTypedRig(t, "upsert")
	h := r.start()
	h.write(0, put(1, 1), undecodable)
	page, err := os.ReadFile("../../../docs/plugins/postgres-typed.md")
	r.fatal(err)
	r.query(string(regexp.MustCompile("(?s)## Filling a table anew.*?```sql(.*?)```").FindSubmatch(page)[1]))
	h.wantOutcome(h.batch(2, put(3, 3)), sdk.Retryable, "position 0 comes next")
	h.write(0, put(1, 1), put(2, 2))
	r.want(amounts, "1|1 2|2")
	r.want(kept, "")
}

func TestTypedAndRawTablesStayWhatTheyAre(t *testing.T) {
	r := newTypedRig(t, "append")
	r.table = "raw"
	raw := r.open(r.rig.sink())
	r.refusesToStart("holds raw records")
	raw.deliver(span(t, sdk.Epoch{}, 0, 1))
	r.query("drop table raw")
	r.query(r.refusesToStart("holds raw records"))
	r.start().write(0, put(1, 1))
	r.want(amounts, "1|1")
	_, err := r.tryOpen(r.rig.sink())
	wantFatal(t, err, "it is a typed table")
}

func TestTypedTablesByTopic(t *testing.T) {
	r := newTypedRig(t, "append")
	r.table = "{topic}"
	h, long := r.start(), strings.Repeat("ä", 40)
	for i, topic := range []string{`Shop."a'; \{contract}`, long + "1", long + "2"} {
		h.on(sdk.Stream{Topic: topic}).write(0, put(i, i), undecodable)
	}
	r.want(`select id from "Shop.""a'; \{contract}"`, "0")
	r.want("select count(*), count(*) filter (where tablename ~ '_refused$') from pg_tables where tablename ~ '^ä'", "4|2")
	h.send(h.on(sdk.Stream{Topic: "orders_refused"}).batch(0, put(1, 1)))
	wantFatal(t, h.failure(), "would serve both")
}

func TestTypedPositionsBelongToTheTableSetting(t *testing.T) {
	r := newTypedRig(t, "append")
	for name, topics := range map[string][]string{"named topic": {"orders"}, "any topic": nil} {
		r.sub(name, func(r *typedRig) {
			prefix := r.table
			r.table, r.contracts = prefix+"_a", []sdk.Contract{named("a", topics...)}
			r.start(streamA).write(0, put(1, 1))
			r.want("select count(*) from _twg.typed_tables where target = 'public.$T'", "1")

			r.table = prefix + "_{contract}"
			r.acquire(r.sink(), "two", streamA)
			r.query(r.refusesToStart("could be written twice"))
			r.start(streamA).write(0, put(1, 1), put(2, 2))
			r.want("select id from "+prefix+"_a order by 1", "1 2")

			r.contracts = []sdk.Contract{named("b", topics...)}
			r.query(r.refusesToStart("its own store_schema"))
			r.start()

			r.contracts = append(r.contracts, named("rest", topics...))
			r.start()
			r.contracts[0] = named("c", topics...)
			r.query(r.refusesToStart("its own store_schema"))
			r.start()
		})
	}
}

func TestTypedAdviceKeepsTheBytesOfText(t *testing.T) {
	r := newTypedRig(t, "append", `create table orders (note text); insert into orders values ('dir\101')`)
	r.contracts[0].Columns[2] = nullable("note", "bytes")
	r.query(r.refusesToStart("is no type for bytes"))
	r.start()
	r.want("select convert_from(note, 'UTF8') from $T", `dir\101`)
}

func TestTypedAdviceTurnsAnArrayIntoJSON(t *testing.T) {
	r := newTypedRig(t, "append", `create table orders (note text[]); insert into orders values ('{a,b}')`)
	r.contracts[0].Columns[2].Type = listOf(kind("bytes"))
	r.query(r.refusesToStart("is no type for list"))
	r.start()
	r.want("select note from $T", `["a", "b"]`)
}
