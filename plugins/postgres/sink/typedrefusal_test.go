//go:build services

package sink

import "testing"

func TestTypedUpsertKeepsWhatATriggerDrops(t *testing.T) {
	r := newTypedRig(t, "upsert", `create function drop_it() returns trigger language plpgsql as 'begin return null; end'`)
	const ifNegative = " for each row when (new.amount < 0) execute function drop_it()"
	const partitioned = "drop table $T; create table $T (id integer primary key, amount bigint) partition by range (id); create table $T_all partition of $T default; "
	for name, c := range map[string]struct{ sql, rows, kept string }{
		"insert":    {"create trigger t before insert on $T" + ifNegative, "1|1 2|2", "2 3 5"},
		"update":    {"create trigger t before update on $T" + ifNegative, "1|1 2|2 3|-3", "2 5"},
		"partition": {partitioned + "create trigger t before insert on $T_all" + ifNegative, "1|1 2|2", "2 3 5"},
	} {
		r.sub(name, func(r *typedRig) {
			h := r.start()
			r.query(c.sql)
			h.write(0, put(1, 1), put(2, 2))
			h.write(2, put(1, -1), put(3, -3), del(4))
			h.write(5, append([]event{put(2, -2).keeping(2)}, puts(100, 170)...)...) // enough for the staging table
			r.want("select id, amount from $T where id < 100 order by 1", c.rows)
			r.want("select position from $T_refused order by 1", c.kept)
		})
	}
	r.sub("but not what is outdated or there already", func(r *typedRig) {
		r.query(`create table $T (id integer primary key, amount numeric(9,2), note json);
			create trigger t before update on $T for each row execute function suppress_redundant_updates_trigger()`)
		r.contracts[0].EventTime = "amount"
		h := r.start()
		h.write(0, put(1, 5, "a"), put(2, 5, "a"), put(3, 5, "a"))
		events := []event{put(1, 5, "a"), put(2, 4, "b"), put(3, 5).keeping(2), del(4)}
		h.write(3, events...)
		h.write(7, append(events, puts(100, 170)...)...)
		r.want(kept, "")
	})
}

func TestTypedRowsThatAreOnlyValidTogether(t *testing.T) {
	r := newTypedRig(t, "upsert")
	for _, when := range []string{"initially deferred", "initially immediate"} {
		r.sub(when, func(r *typedRig) {
			h := r.start()
			r.query(positive + ", add unique (amount) deferrable " + when)
			h.write(0, puts(1, 5)...)
			h.write(4, put(1, 2), put(9, -9), put(2, 1), undecodable, undecodable)
			h.retry(7, put(3, 4), put(4, 3))
			h.write(9, put(5, 1), put(6, 6))
			r.want(amounts, "1|2 2|1 3|4 4|3 6|6")
			r.want("select position from $T_refused order by 1", "5 9")
		})
	}
}
