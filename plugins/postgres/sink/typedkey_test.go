//go:build services

package sink

import (
	"fmt"
	"slices"
	"testing"
)

const caselessOperators = `create function compare(text, text) returns integer immutable language sql as 'select bttextcmp(lower($1), lower($2))';
	create function alike(text, text) returns boolean immutable language sql as 'select lower($1) = lower($2)';
	create operator === (function = alike, leftarg = text, rightarg = text);
	create operator class caseless for type text using btree as operator 3 ===, function 1 compare(text, text)`

func TestTypedKeysAreComparedAsTheirIndexDoes(t *testing.T) {
	r := newTypedRig(t, "upsert", `create collation "No case" (provider = icu, locale = 'und-u-ks-level2', deterministic = false)`,
		`create schema "Off path"; create extension citext schema "Off path"; create extension ltree schema "Off path"; create domain email "Off path".citext`,
		caselessOperators)
	const exact, caseless = "1|A 3|B 4|b 5|C", "4|B 5|C"
	var filler []event // enough for the staging table
	for i := range 70 {
		filler = append(filler, del(nil, nil, fmt.Sprint(i)), put(100+i, 0, fmt.Sprint("x", i)))
	}
	for name, c := range map[string]struct{ table, want string }{
		"the column's":    {`(note text collate "No case" primary key)`, caseless},
		"a wider one":     {`(note text); create unique index on $T (note collate "No case")`, caseless},
		"a narrower one":  {`(note varchar collate "No case"); create unique index on $T (note collate "C")`, exact},
		"citext":          {`(note "Off path".citext primary key)`, caseless},
		"citext and text": {`(note email primary key); create unique index on $T (note text_ops)`, caseless},
		"a domain":        {`(note email primary key)`, caseless},
		"partitioned":     {`(note email primary key) partition by range (note); create table $T_all partition of $T default`, caseless},
		"ltree":           {`(note "Off path".ltree primary key)`, exact},
		"own operators":   {`(note text); create unique index on $T (note caseless)`, caseless},
		"both":            {`(note text primary key); create unique index on $T (note collate "No case") include (note)`, caseless},
	} {
		for _, more := range [][]event{nil, filler} {
			r.sub(fmt.Sprint(name, " beside ", len(more)), func(r *typedRig) {
				r.contracts[0].PrimaryKey = []string{"note"}
				r.query("create table $T " + c.table)
				h := r.start()
				h.write(0, put(1, 1, "A"), put(2, 2, "a"))
				h.write(2, slices.Concat([]event{del(nil, nil, "a"), put(3, 3, "B"), put(4, 4, "b"), put(5, 5, "C")}, more)...)
				r.want("select id, note from $T where id < 100 order by 1", c.want)
				r.want("select count(*) from $T_refused", "0")
			})
		}
	}
}

func TestTypedDeleteUsesAnIndexWithItsOwnCollation(t *testing.T) {
	r := newTypedRig(t, "upsert", `create table orders (note text); create unique index on orders (note collate "POSIX");
		create table scans (n bigint);
		create function count_scans() returns trigger language plpgsql as
			'begin insert into scans values (pg_stat_get_xact_numscans(tg_relid)); return null; end';
		create trigger count_scans after delete on orders for each row execute function count_scans()`)
	r.contracts[0].PrimaryKey, r.dsn = []string{"note"}, r.dsn+"&enable_seqscan=off"
	h := r.start()
	h.write(0, put(1, 1, "a"))
	h.write(1, del(nil, nil, "a"))
	r.want("select n from scans", "0")
}

func TestTypedKeyWithACollationThatTheRoleMayNotName(t *testing.T) {
	r := newTypedRig(t, "upsert", "create schema private", `create collation private.c from "POSIX"`, "create schema _twg")
	as, role := r.newRole()
	r.query("grant all on schema public, _twg to " + role + "; create table $T (note text); create unique index on $T (note collate private.c); alter table $T owner to " + role)
	r.contracts[0].PrimaryKey, r.dsn = []string{"note"}, as.dsn
	r.start().write(0, put(1, 1, "a"), put(2, 2, "b"), del(nil, nil, "a"))
	r.want(amounts, "2|2")
}

func TestTypedDeleteSparesAKeyThatTheIndexTellsApart(t *testing.T) {
	r := newTypedRig(t, "upsert", "create extension citext; create table orders (note citext); create unique index on orders (note text_ops)")
	r.contracts[0].PrimaryKey = []string{"note"}
	r.start().write(0, put(1, 1, "A"), put(2, 2, "a"), del(nil, nil, "a"))
	r.want(amounts, "1|1")
}

func TestTypedKeysOfEveryTypeAreDeleted(t *testing.T) {
	r := newTypedRig(t, "upsert", "create type mood as enum ('glad'); create domain temper as mood")
	for typ, key := range map[string]string{
		"mood": "glad", "temper": "glad", "varchar(3)": "a", "char(3)": "a", "cidr": "10.0.0.0/8", "int4range": "[1,2]", "interval": "P1D", "bit(2)": "10", "jsonb": "a",
	} {
		r.sub(typ, func(r *typedRig) {
			r.contracts[0].PrimaryKey = []string{"note"}
			r.query("create table $T (note " + typ + " primary key)")
			h := r.start()
			h.write(0, put(1, 1, key))
			r.want(amounts, "1|1")
			h.write(1, del(nil, nil, key))
			r.want(amounts, "")
		})
	}
}

func TestTypedKeysThatAnOperatorEquatesKeepTheirOrder(t *testing.T) {
	r := newTypedRig(t, "upsert", caselessOperators, "create table orders (note text); create unique index on orders (note caseless)")
	r.contracts[0].PrimaryKey = []string{"note"}
	events := []event{put(1, 1, "a"), del(nil, nil, "A"), del(nil, nil, "b"), put(2, 2, "B")}
	for i := range 70 {
		events = append(events, put(100+i, 0, fmt.Sprint(i)))
	}
	r.start().write(0, events...)
	r.want("select id from $T where id < 100", "2")
}
