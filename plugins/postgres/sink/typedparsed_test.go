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
