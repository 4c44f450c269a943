//go:build services

package sink

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func TestTypedUpsertTakesAStreamInOrder(t *testing.T) {
	r := newTypedRig(t, "upsert")
	for role, gated := range map[string][]sdk.Stream{"gating": {streamA}, "secondary": nil} {
		r.sub(role, func(r *typedRig) {
			h := r.start(gated...)
			h.wantOutcome(h.batch(5, put(1, 1)), sdk.Retryable, "position 0 comes next")
			if gated == nil {
				h.deliver(&sdk.Batch{Typed: &sdk.Typed{}, Spans: []sdk.Span{{Stream: streamA, Next: 5}}})
			} else {
				h.void(0, 5, coverage.BeforeStart)
			}
			h.write(5, put(1, 1), put(2, 2))
			h.wantOutcome(h.batch(9, put(3, 3)), sdk.Retryable, "position 7 comes next")
			h.write(6, put(2, 2), del(1), put(2, 20))
			r.start().write(5, put(1, 1), put(2, 2))
			h.write(4, put(1, 0))
			r.want(amounts, "2|20")
			r.want("select key from $T_deleted", "")
		})
	}
}

func (h *typedHost) void(from, next int64, why coverage.Reason) {
	void := []coverage.Void{{Interval: coverage.Interval{From: from, Next: next}, Reason: why}}
	if err := h.sink.Record(h.t.Context(), sdk.LaneRaw, []sdk.CoverageRecord{{Stream: h.stream, Epoch: h.epochs[h.stream], Void: void}}); err != nil {
		h.t.Fatal(err)
	}
}

func TestTypedUpsertByAWokenHostBringsNothingBack(t *testing.T) {
	r := newTypedRig(t, "upsert")
	slow, fast := r.start(), r.start()
	release := r.holdAt99()
	seq := slow.send(slow.batch(0, put(1, 99)))
	r.awaitBlocked(1)
	fast.write(0, put(1, 99), del(1))
	release()
	slow.answer(seq, 1)
	r.want(amounts, "")
}

func TestTypedUpsertWithinABatch(t *testing.T) {
	r := newTypedRig(t, "upsert")
	h, next := r.start(), int64(0)
	r.query(positive + ", alter note set not null")
	filler := make([]event, 70) // enough for the staging table
	for i := range filler {
		filler[i] = put(100+i, 0, "")
	}
	for name, c := range map[string]struct {
		events  []event
		want    string
		refused int
	}{
		"the last wins":        {[]event{put(1, 2, "a"), put(1, 3, "b")}, "1|3|b", 0},
		"or the one before":    {[]event{put(1, 2, "a"), put(1, 3, "b"), put(1, -4, "c"), put(1, -5, "d")}, "1|3|b", 2},
		"delete":               {[]event{put(1, 2, "a"), del(1), del(2)}, "", 0},
		"delete and insert":    {[]event{del(1), put(1, 2, "a")}, "1|2|a", 0},
		"unchanged":            {[]event{put(1, 2).keeping(2), put(1, 3).keeping(2)}, "1|3|old", 0},
		"unchanged since":      {[]event{put(1, 2, "a"), put(1, 3).keeping(2)}, "1|3|a", 0},
		"nothing left to keep": {[]event{del(1), put(1, 3).keeping(2)}, "", 1},
		"new key":              {[]event{del(1).and(put(2, 2, "a"))}, "2|2|a", 0},
		"new key refused":      {[]event{put(3, 3, ""), del(1).and(put(2, -2, "a"))}, "1|1|old 3|3|", 1},
	} {
		for _, events := range [][]event{c.events, slices.Concat(c.events, filler)} {
			r.query("delete from orders; insert into orders values (1, 1, 'old')")
			refused := h.write(next, events...)
			next += int64(len(events))
			if got := r.query("select id, amount, note from orders where id < 100 order by 1"); got != c.want || len(refused) != c.refused {
				t.Errorf("%s, in %d records: got %q and refused %v, want %q", name, len(events), got, refused, c.want)
			}
		}
	}
	r.want("select count(*) from pg_class where relpersistence = 't'", "0")
}

// A row that is outdated only by a refused one still gives later rows its values.
func TestTypedUpsertDoesNotLoseToARefusedRow(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.addEventTime()
	h, next := r.start(), int64(0)
	r.query(positive)
	newer, last := put(1, -2, nil, 2).keeping(2), put(1, 4, nil, 3).keeping(2)
	for name, c := range map[string]struct {
		events []event
		want   string
	}{
		"a value":  {[]event{newer, put(1, 3, "a", 1), last}, "1|4|a"},
		"a delete": {[]event{newer, del(1, nil, nil, 1), last}, "1|4|"},
	} {
		for _, events := range [][]event{c.events, slices.Concat(c.events, puts(100, 170))} {
			r.query("delete from orders; insert into orders (id, amount, note, time) values (1, 1, 'old', 0)")
			refused := h.write(next, events...)
			next += int64(len(events))
			if got := r.query("select id, amount, note from orders where id = 1"); got != c.want || len(refused) != 1 {
				t.Errorf("%s, in %d records: got %q and refused %v, want %q", name, len(events), got, refused, c.want)
			}
		}
	}
}

func TestTypedKeyInSeveralStreams(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.sub("timestamp", func(r *typedRig) {
		h := r.start()
		h.write(0, put(1, 1).at(50), put(2, 1).at(50), put(3, 1).at(50), put(4, 1).at(50), put(5, 1).at(50))
		h.on(streamB).write(0, put(1, 2).at(40), put(2, 2).at(50), del(3).at(40), del(4).at(60))
		h.write(5, put(5, 2).at(10))
		r.want(amounts, "1|1 2|2 3|1 5|2")
	})
	r.sub("event time", func(r *typedRig) {
		r.contracts[0].Columns[2].Type, r.contracts[0].EventTime = sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Nanoseconds}, "note"
		const early, late = "2020-01-01T00:00:00.000000001Z", "2020-01-01T00:00:00.000000002Z"
		h := r.start()
		h.write(0, put(1, 1, late), put(1, 2, early), put(2, 1, early).at(50), put(3, 1, late), put(4, 1, late))
		h.on(streamB).write(0, put(1, 3, early).at(90), put(2, 3, late).at(10))
		h.write(5, put(1, 4, early), del(3, nil, early), del(4))
		r.want(amounts, "1|1 2|3 3|1")
	})
	r.sub("a tombstone behind a winner", func(r *typedRig) {
		r.addEventTime()
		h := r.start()
		h.on(streamB).write(0, put(1, 1, nil, 1).at(50))
		h.write(0, put(1, 2, nil, 2).at(10), del(1).at(20))
		r.want(amounts, "")
	})
}

func TestTypedUpsertResetsOwnColumnsAfterADelete(t *testing.T) {
	r := newTypedRig(t, "upsert")
	h := r.start()
	h.write(0, put(1, 1), put(2, 1))
	r.query("alter table $T add approved boolean default false; update $T set approved = true")
	h.write(2, del(1), put(1, 2), put(2, 2))
	r.want("select id, amount, approved from $T order by 1", "1|2|f 2|2|t")
}

func TestTypedKeysThatOnlyTheServerCanCompare(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table orders (note inet primary key)")
	r.contracts[0].PrimaryKey = []string{"note"}
	events := []event{put(1, 1, "::1"), del(nil, nil, "0::1")}
	for i := range 70 {
		events = append(events, del(nil, nil, fmt.Sprint("1::", i)))
	}
	r.start().write(0, append(events, put(2, 2, "::2"))...)
	r.want(amounts, "2|2")
}

func TestTypedConnectionsTakeTurnsAfterADeadlock(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.set, r.dsn = `,"connections":2`, r.dsn+"&deadlock_timeout=20ms"
	h := r.start(streamA, streamB)
	release := r.holdAt99()
	for round := range int64(2) {
		a := h.send(h.batch(2*round, put(1, 1).at(20), put(2, 99).at(20)))
		b := h.send(h.on(streamB).batch(2*round, put(2, 2).at(10), put(1, 99).at(10)))
		r.awaitBlocked(2)
		r.want("select count(*) from pg_locks l join pg_database d on d.oid = database where datname = current_database() and objid = 99 and not granted", fmt.Sprint(2-round))
		release()
		if got := kinds(slices.Concat(h.answer(a, 1), h.answer(b, 1))); got != "durable durable" {
			t.Fatal(got)
		}
		r.query("select pg_advisory_lock(99)")
	}
	r.want(amounts, "1|1 2|99")
	waits.await(t, "a deadlock cost .* connections = 1")
}

func TestTypedDeadlockWithAnotherClientIsNotBlamedOnConnections(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.table, r.set, r.dsn = "maintained", `,"connections":2`, r.dsn+"&deadlock_timeout=20ms"
	h := r.start(streamA)
	h.write(0, put(1, 1))
	release := r.holdAt99()
	other, done := r.connect(), make(chan error, 1)
	seq := h.send(h.batch(1, put(1, 99)))
	r.awaitBlocked(1)
	go func() {
		_, err := other.Exec(t.Context(), "set deadlock_timeout = '1min'; update maintained set amount = 0; lock table maintained")
		done <- err
	}()
	r.awaitBlocked(2)
	release()
	r.fatal(<-done)
	h.answer(seq, 1)
	waits.await(t, "a deadlock with another client")
}
