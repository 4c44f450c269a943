//go:build services

package sink

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestTypedRetryWritesOnlyWhatIsNewest(t *testing.T) {
	r := newTypedRig(t, "upsert")
	for name, sql := range map[string]string{"twg's table": "select", "no origin columns": "create table $T (id integer primary key)"} {
		r.sub(name, func(r *typedRig) {
			r.query(sql)
			h := r.start()
			h.write(0, put(3, 0), del(4), undecodable, undecodable, undecodable, undecodable, undecodable, undecodable, del(2))
			h.write(9, put(1, 10))
			h = r.start()
			h.retry(7, del(5))
			h.retry(2, put(1, 1), put(2, 2), put(3, 3), put(4, 4), put(5, 5))
			r.want(amounts, "1|10 3|3 4|4")
			r.want("select position from $T_refused union all select position from $T_deleted", "")
		})
	}
	for pattern, table := range map[string]string{"{contract}": "b", "{topic}_{contract}": "orders_b"} {
		r.sub("refused under another "+pattern, func(r *typedRig) {
			r.table, r.contracts = pattern, []sdk.Contract{named("a"), named("b")}
			h := r.start()
			h.write(0, undecodable, del(1).of(1))
			h = r.start()
			h.retry(0, put(1, 1).of(1))
			r.want("select id from "+table, "")
		})
	}
}

// One change is too early to undo the retried row, and the other too old. Together they are neither.
func TestTypedRetryIsJudgedAgainstEachLaterChange(t *testing.T) {
	root := newTypedRig(t, "upsert")
	for name, c := range map[string]struct {
		create string
		early  event
		later  []event
		want   string
	}{
		"a tombstone before":  {"select", del(1), []event{del(1, nil, nil, 1)}, "1|5"},
		"a newer one before":  {"select", del(1, nil, nil, 9), []event{del(1, nil, nil, 1)}, "1|5"},
		"a newer one between": {"select", del(1), []event{del(1, nil, nil, 9), del(1, nil, nil, 1)}, ""},
		"no origin columns":   {"create table $T (id bigint primary key)", put(1, 1), []event{put(1, 2, nil, 1)}, "1|5"},
	} {
		events := slices.Concat([]event{undecodable, c.early, undecodable}, c.later)
		for _, size := range []int{1, len(events)} {
			root.sub(fmt.Sprint(name, ", by ", size), func(r *typedRig) {
				r.addEventTime()
				r.query(c.create)
				h := r.start()
				for i := 0; i < len(events); i += size {
					h.write(int64(i), events[i:i+size]...)
				}
				h.retry(2, put(1, 5, nil, 5))
				r.want(amounts, c.want)
			})
		}
	}
}

// withAndWithoutOrigins runs f on a table that twg makes, and on one without the _twg_* columns.
func withAndWithoutOrigins(t *testing.T, f func(*typedRig)) {
	root := newTypedRig(t, "upsert")
	for name, sql := range map[string]string{"twg's table": "select", "no origin columns": "create table $T (id integer primary key)"} {
		root.sub(name, func(r *typedRig) {
			r.query(sql)
			r.addEventTime()
			f(r)
		})
	}
}

func TestTypedRetriedTombstoneOutlastsADeleteThatLost(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		h := r.start()
		h.write(0, put(1, 1, nil, 9), put(2, 1, nil, 9), undecodable, undecodable, del(1, nil, nil, 1), del(2), put(2, 2, nil, 1))
		h.retry(2, del(1), del(2))
		r.want(amounts, "2|2")
	})
}

func TestTypedNotesFromBeforeTheyHadAKind(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		r.start().write(0, undecodable, undecodable, put(1, 1, nil, 9), del(2))
		r.query("alter table $T_deleted drop is_put")
		r.start().retry(0, del(1), put(2, 2))
		r.want(amounts, "1|1")
	})
}

func TestTypedNotesOutlastTheChangeOfTheirKey(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.addEventTime()
	r.start().write(0, undecodable, del(1))
	r.query("alter table $T_deleted drop constraint $T_deleted_pkey, add primary key (key_id, cluster, topic, incarnation, partition)")
	h := r.start()
	h.write(2, del(1, nil, nil, 1))
	r.want("select position from $T_deleted order by 1", "1 2")
	h.retry(0, put(1, 5, nil, 5))
	r.want(amounts, "")
}

func TestTypedNotesThatDecideNothingAreNotKept(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.addEventTime()
	h := r.start()
	h.write(0, undecodable, del(1, nil, nil, 1), del(1, nil, nil, 3), del(1, nil, nil, 2), del(2, nil, nil, 1))
	r.want("select position from $T_deleted order by 1", "2 3 4")
	h.write(5, del(1))
	r.want("select position from $T_deleted order by 1", "4 5")
}

func TestTypedNotesAreKeptIfLaterOnesHaveOlderTimestamps(t *testing.T) {
	r := newTypedRig(t, "upsert")
	h := r.start()
	h.on(streamB).write(0, undecodable, undecodable)
	h.write(0, del(1).at(60), del(1).at(40), del(2).at(60))
	h.write(3, del(2).at(40))
	h.on(streamB).retry(0, put(1, 1).at(50), put(2, 1).at(50))
	r.want(amounts, "")
}

func TestTypedRetryWaitsForADeleteUnderWay(t *testing.T) {
	r := newTypedRig(t, "upsert")
	live, h := r.start(), r.start()
	live.write(0, undecodable)
	release := r.holdAt99()
	live.send(live.batch(1, del(1), put(2, 99)))
	r.awaitBlocked(1)
	b := h.batch(0, put(1, 1))
	b.Typed.Whole, b.Typed.Retry = true, true
	seq := h.send(b)
	r.awaitBlocked(2)
	release()
	h.answer(seq, 1)
	r.want(amounts, "2|99")
}

func TestTypedRetryIsJudgedAgainstUpdatesThatATriggerSkipped(t *testing.T) {
	const skip = " for each row when (new.amount = old.amount) execute function skip()"
	root := newTypedRig(t, "upsert", "create function skip() returns trigger language plpgsql as 'begin return case when tg_nargs > 0 then old end; end'")
	for name, sql := range map[string]string{
		"on the table":             "create trigger skip before update on $T" + skip,
		"by returning the old row": "create trigger skip before update on $T" + strings.Replace(skip, "skip()", "skip('old')", 1),
		"on a partition": `alter table $T rename to $T_all; create table $T (like $T_all including all) partition by range (id);
			alter table $T attach partition $T_all default; create trigger skip before update on $T_all` + skip,
	} {
		for _, filler := range [][]event{nil, puts(100, 170)} {
			root.sub(fmt.Sprint(name, ", with ", len(filler)), func(r *typedRig) {
				h := r.start()
				r.query(sql)
				h.write(0, put(1, 1), put(2, 1), put(3, 1), undecodable, undecodable, undecodable)
				r.want("select count(*) from $T_deleted", "0")
				h.write(6, append([]event{put(1, 1), put(2, 1)}, filler...)...)
				h.retry(3, put(1, 2), del(2), put(3, 2))
				r.want("select id, amount from $T where id < 100 order by 1", "1|1 2|1 3|2")
			})
		}
	}
}

func TestTypedRetriedTombstoneSparesARowFromBeforeTheOriginColumns(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table $T (id bigint primary key)")
	r.start().write(0, put(2, 2), undecodable, undecodable, put(1, 1))
	r.query(`alter table $T add _twg_cluster text, add _twg_topic text, add _twg_incarnation text,
		add _twg_partition integer, add _twg_position bigint, add _twg_timestamp_ms bigint`)
	r.start().retry(1, del(1), del(2))
	r.want(amounts, "1|1")
}

// twg cannot compare times that are text, so it does not know that the delete has lost.
func TestTypedNoteOfARowOutlastsThatOfADelete(t *testing.T) {
	root := newTypedRig(t, "upsert")
	events := []event{undecodable, put(1, 1, "b"), del(1, nil, "a")}
	for _, size := range []int{1, len(events)} {
		root.sub(fmt.Sprint("by ", size), func(r *typedRig) {
			r.contracts[0].EventTime = "note"
			r.query("create table $T (id bigint primary key)")
			h := r.start()
			for i := 0; i < len(events); i += size {
				h.write(int64(i), events[i:i+size]...)
			}
			h.retry(0, del(1))
			r.want(amounts, "1|1")
		})
	}
}

func TestTypedRowsThatShowTheirPositionAreNotNoted(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.addEventTime()
	h := r.start()
	r.query(`create function pass() returns trigger language plpgsql as 'begin return new; end';
		create trigger pass before update on $T for each row execute function pass()`)
	h.write(0, append(puts(100, 170), put(1, 1, nil, 9), undecodable)...)
	h.write(72, append(puts(100, 170), put(1, 1, nil, 1))...)
	r.want("select count(*) from $T_deleted", "0")
}

func TestTypedNotesOfAlternatingRowsAndTombstonesDoNotPileUp(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table $T (id bigint primary key)")
	r.addEventTime()
	h := r.start()
	h.write(0, undecodable)
	for at := 1; at < 120; at += 40 {
		var events []event
		for i := range 20 {
			events = append(events, put(1, 1, nil, at+i), del(1))
		}
		h.write(int64(at), events...)
	}
	r.want("select position from $T_deleted order by 1", "119 120")
}

func TestTypedRetryYieldsToItsStreamBegunAnew(t *testing.T) {
	r := newTypedRig(t, "upsert")
	for _, c := range []struct{ refusedIn, writtenIn, want string }{
		{"i", "i~1", "1|2"}, {"i~9", "i~10", "1|2"}, {"", "~1", "1|2"},
		{"i~1", "i", "1|1 2|1"}, {"i~10", "i~9", "1|1 2|1"}, {"i", "j~1", "1|1 2|1"}, {"i", "i~x", "1|1 2|1"},
	} {
		r.sub(c.refusedIn+" and "+c.writtenIn, func(r *typedRig) {
			refused, written := streamA, streamA
			refused.Incarnation, written.Incarnation = c.refusedIn, c.writtenIn
			h := r.start()
			h.on(refused).write(0, undecodable.at(5), undecodable.at(5))
			h.on(written).write(0, put(1, 2).at(5), del(2).at(5))
			h.on(refused).retry(0, put(1, 1).at(5), put(2, 1).at(5))
			r.want(amounts, c.want)
			r.want(kept, "")
		})
	}
}
