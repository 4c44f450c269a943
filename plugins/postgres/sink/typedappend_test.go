//go:build services

package sink

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func TestTypedRecordsHaveOneOutcomeAndOneInterval(t *testing.T) {
	r := newTypedRig(t, "append")
	events := []event{put(1, 10), undecodable, {}, put(1, 11), undecodable, put(2, 12)}
	old := r.start(streamA)
	old.write(0, events[:2]...)
	old.write(4, events[4:]...)
	h := r.start(streamA)
	h.write(0, events...)
	r.want("select id, amount, _twg_cluster, _twg_topic, _twg_incarnation, _twg_partition, _twg_position, _twg_timestamp_ms from orders order by _twg_record_id",
		"1|10|c1|orders|i1|0|0|0 1|11|c1|orders|i1|0|3|3 2|12|c1|orders|i1|0|5|5")
	r.want("select from_position, next_position from _twg.coverage", "0|6")
	r.want("select count(*) from pg_indexes where tablename = 'orders'", "0")

	r.acquire(h.sink, "two", streamA) // spares h's connection, so only the commit can tell
	h.wantOutcome(h.batch(6, put(3, 13), undecodable), sdk.Fenced, "two")
	r.want(kept, "1|decode| 4|decode|")
	r.want("select count(*) from orders", "3")
}

func TestTypedSecondariesThatRaceWriteEachRowOnce(t *testing.T) {
	r := newTypedRig(t, "append")
	slow, fast := r.start(), r.start()
	release := r.holdAt99()
	seq := slow.send(slow.batch(0, put(1, 1), put(2, 99)))
	r.awaitBlocked(1)
	fast.write(0, put(1, 1))
	release()
	slow.answer(seq, 1)
	r.want(amounts, "1|1 2|99")
	r.want("select lane, from_position, next_position from _twg.coverage", "|0|2")

	gating := r.start(streamA)
	gating.write(0, put(1, 1), put(2, 99), put(3, 3))
	r.want(amounts, "1|1 2|99 3|3")
	r.want("select from_position, next_position from _twg.coverage where lane = 'raw'", "0|3")
}

func TestTypedRowsThatTheTableRefusesAreKept(t *testing.T) {
	r := newTypedRig(t, "append",
		`create function drop_it() returns trigger language plpgsql as 'begin return null; end'`,
		`create function object() returns trigger language plpgsql as $$begin raise e'no\n' using errcode = '42501'; end$$`)
	for name, c := range map[string]struct{ sql, rule string }{
		"check":            {positive, "positive"},
		"unique":           {"create unique index once on $T (abs(amount))", "once"},
		"deferred key":     {"alter table $T add unique (id), add constraint parent foreign key (amount) references $T (id) initially deferred", "parent"},
		"dropped":          {"create trigger t before insert on $T for each row when (new.amount < 0) execute function drop_it()", ""},
		"deferred trigger": {"create constraint trigger t after insert on $T initially deferred for each row when (new.amount < 0) execute function object()", ""},
		"no partition":     {"drop table $T; create table $T (amount bigint) partition by range (amount); create table part partition of $T for values from (0) to (9)", ""},
	} {
		r.sub(name, func(r *typedRig) {
			h := r.start()
			r.query(c.sql)
			events := []event{put(1, 3), put(2, -3), undecodable, put(3, nil), put(4, 1)} // 1 needs 3, and 4 needs 1
			if name == "no partition" {
				events[3] = put(3, 0)
			}
			h.wantOutcome(h.batch(0, events...), sdk.Retryable, "position 1 of")
			r.want("select id from $T union all select position from $T_refused", "")
			if got := h.write(0, events...); fmt.Sprint(got) != "[1]" {
				r.t.Errorf("kept %v", got)
			}
			r.want("select id from $T order by 1", "1 3 4")
			r.want(kept, "1|sink|"+c.rule+" 2|decode|")
			r.want(`select encode(payload, 'escape'), detail ~ '^[ -~]+$' from $T_refused where position = 1`, "v1|t")
		})
	}
}

func TestTypedRefusalsCostLinearWork(t *testing.T) {
	r := newTypedRig(t, "append", "create sequence tried", "create table orders (n bigint default nextval('tried'), amount bigint check (amount % 3 <> 0))")
	if got := r.start().write(0, puts(1, 601)...); len(got) != 200 {
		t.Errorf("%d were kept", len(got))
	}
	r.want("select count(*), (select count(*) from orders_refused), nextval('tried') < 2 * 600 + 10 from orders", "400|200|t")
}

func TestTypedRowsWaitForTheirRefusedRecords(t *testing.T) {
	r := newTypedRig(t, "append")
	h := r.start()
	r.query("alter table orders_refused add check (position < 1)")
	h.wantOutcome(h.batch(0, put(1, 1), undecodable), sdk.Retryable, "orders_refused")
	r.want("select id from orders union all select next_position from _twg.coverage", "")
}

func TestTypedRefusedRecordsAreListedAsTheyCame(t *testing.T) {
	r := newTypedRig(t, "append")
	r.table, r.contracts = "{contract}", []sdk.Contract{named("a"), named("b")}
	h := r.start()
	recs := []frame.Record{
		{Position: 0, TimestampMS: -5, TimestampKind: frame.TimestampAppend, Key: []byte{}, Value: []byte("\x00\xff"), Headers: []frame.Header{{Name: "\xff"}, {Value: []byte{}}}},
		{Position: 1, Key: []byte("k")}, {Position: 2, Value: []byte{}},
	}
	b := h.wrap(&sdk.Typed{Refused: []sdk.Refusal{{Row: 0, Contract: "b", Reason: "dq", Rule: "r", Detail: "a\x00\x1b"}, {Row: 1, Reason: "decode"}, {Row: 2, Contract: "b", Reason: "decode"}}}, 0, 3, recs...)
	h.deliver(b)
	r.want("select detail from b_refused where position = 0", `a\x00\x1b`)
	for q, want := range map[sdk.RefusedQuery]string{
		{}: "012", {ID: b.ID(2)}: "2", {Contract: "a"}: "1", {Topic: "orders", Reason: "decode"}: "12", {Topic: "'"}: "",
		{Rule: "r", Since: time.Unix(1, 0)}: "0", {Since: time.Now().Add(time.Hour)}: "",
	} {
		got := ""
		r.fatal(h.sink.ListRefused(t.Context(), q, func(k *sdk.RefusedRecord) error {
			i := int(k.Record.Position)
			if got += fmt.Sprint(i); !reflect.DeepEqual(k.Record, recs[i]) || k.ID != b.ID(i) || k.Stream != streamA || k.Version != "v1" {
				t.Errorf("got %#v", k)
			}
			return nil
		}))
		if got != want {
			t.Errorf("%+v: got %q, want %q", q, got, want)
		}
	}
}

func TestTypedRetryReplacesAnOutcomeOnce(t *testing.T) {
	r := newTypedRig(t, "append")
	r.table, r.contracts = "{contract}", []sdk.Contract{named("a"), named("b")}
	live, h := r.start(streamA), r.start()
	live.write(0, undecodable, undecodable, undecodable, undecodable, undecodable, undecodable)
	r.query("delete from a_refused where position = 5; alter table a add constraint positive check (amount > 0)")
	r.fatal(h.sink.ListRefused(t.Context(), sdk.RefusedQuery{}, func(*sdk.RefusedRecord) error {
		if got := h.retry(0, put(1, 1), put(2, 2).of(1), event{}, undecodable.of(1), put(4, -4), put(5, 5)); fmt.Sprint(got) != "[4]" {
			t.Errorf("kept %v", got)
		}
		return nil
	}))
	live.write(6, put(6, 6))
	r.want("select 'a', id from a union all select 'b', id from b order by 2", "a|1 b|2 a|6")
	r.want("select 'a', position, reason from a_refused union all select 'b', position, reason from b_refused", "a|4|sink b|3|decode")
	r.want("select lane, from_position, next_position from _twg.coverage", "raw|0|7")
}

func TestTypedTableThatGatesWhileAnOldHostStillRebuildsIt(t *testing.T) {
	r := newTypedRig(t, "append")
	gating, secondary := r.start(streamA), r.start()
	gating.write(0, put(1, 1))
	secondary.write(0, put(1, 1), put(2, 2))
	gating.write(1, put(2, 2), put(3, 3))
	r.want(amounts, "1|1 2|2 3|3")
}

func TestIndivisibleSpanIsNotWrittenInPart(t *testing.T) {
	r := newTypedRig(t, "append")
	r.contracts[0].Indivisible = true
	h := r.start()
	h.write(1, put(2, 2))
	h.wantOutcome(h.batch(0, put(1, 1), put(2, 2)), sdk.Retryable, "counted a part")
	h.write(1, put(2, 2))
	r.want(amounts, "2|2")
}
