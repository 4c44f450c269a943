//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestTypedTextThatTheServerCannotParse(t *testing.T) {
	r := newTypedRig(t, "", "create extension ltree", "create extension hstore")
	for typ, c := range map[string]struct{ good, bad string }{
		"inet": {"::1", "x"}, "ltree": {"a.b", "a..b"}, "hstore": {"a=>1", "a=>"}, "tsvector": {"a", "'"},
		"lquery": {"a", strings.Repeat("a", 1100)}, "jsonpath": {"$.a", `$ ? (@ like_regex "a" flag "x")`},
	} {
		for _, r.mode = range []string{"append", "upsert"} {
			r.sub(typ+" "+r.mode, func(r *typedRig) {
				r.query("create table $T (id bigint primary key, note " + typ + ")")
				h := r.start()
				h.write(0, put(1000, 1, c.good), put(1001, 1, c.bad), put(1002, 1, c.good))
				h.write(3, append(puts(0, 70), put(1003, 1, c.bad), put(1004, 1, c.good))...)
				h.retry(1, put(1001, 1, c.bad))
				r.want(kept, "1|sink| 73|sink|")
				r.want("select count(*), count(note) from $T", "73|3")
			})
		}
	}
}

func TestTypedSyntaxErrorOfATriggerIsNoValuesFault(t *testing.T) {
	r := newTypedRig(t, "append", `create table orders (note tsvector);
		create function broken() returns trigger language plpgsql as $$begin execute 'selec'; end$$;
		create trigger broken before insert on orders for each row execute function broken()`)
	h := r.start()
	b := h.batch(0, put(1, 1, "a"))
	b.Typed.Whole = true
	h.wantOutcome(b, sdk.Retryable, "42601")
	r.want(kept, "")
}

func TestTypedTypeThatHasMovedIsNoValuesFault(t *testing.T) {
	r := newTypedRig(t, "append", "create schema here", "create extension ltree schema here", "create table orders (note here.ltree)")
	h := r.start()
	r.query("alter schema here rename to there")
	h.write(0, put(1, 1, "a"))
	r.want(kept, "")
	r.want("select note from $T", "a")
}

func TestTypedIntervalsRangesAndBits(t *testing.T) {
	r := newTypedRig(t, "upsert")
	for typ, c := range map[string]struct{ good, bad, want string }{
		"interval":  {"P1Y2M3DT4.5S", "soon", "1 year 2 mons 3 days 00:00:04.5"},
		"int4range": {"[1,2]", "[2,1]", "[1,3)"},
		"bit(3)":    {"101", "1011", "101"},
		"varbit(3)": {"10", "1011", "10"},
	} {
		r.sub(typ, func(r *typedRig) {
			r.query("create table $T (id bigint primary key, note " + typ + ")")
			r.start().write(0, append(puts(0, 70), put(70, 1, c.good), put(71, 1, c.bad))...)
			r.want("select note from $T where id >= 70", c.want)
			r.want(kept, "71|sink|")
		})
	}
	r.query("create table $T (id bigint primary key, note interval day)")
	r.refusesToStart("is no type for string")
}

// standInSQL makes a type that keeps the JSON it is given. The server has no pgvector.
const standInSQL = `create type ext.NAME;
	create function NAME_in(cstring) returns ext.NAME strict language internal as 'json_in';
	create function NAME_out(ext.NAME) returns cstring strict language internal as 'json_out';
	create type ext.NAME (input = NAME_in, output = NAME_out);
	create table $T (note ext.NAME)`

func TestTypedVectorsAreSentAsJSON(t *testing.T) {
	r := newTypedRig(t, "append", "create schema ext")
	for _, typ := range []string{"vector", "halfvec"} {
		r.sub(typ, func(r *typedRig) {
			r.query(strings.ReplaceAll(standInSQL, "NAME", typ))
			r.contracts[0].Columns[2].Type = listOf(kind("float64"))
			r.refusesToStart("Give it the type list(float32)")
			r.contracts[0].Columns[2].Type = listOf(kind("float32"))
			r.start().write(0, put(1, 1, []any{0.1, -1e-7}))
			r.want("select note from $T", "[0.1,-1e-07]")
		})
	}
	r.query("create table $T (note tsvector)")
	r.contracts[0].Columns[2].Type = listOf(kind("float32"))
	r.refusesToStart("it takes a string")
}
