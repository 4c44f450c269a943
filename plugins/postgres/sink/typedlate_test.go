//go:build services

package sink

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
)

const remembering = `,"remember_deletes":true`

func TestTypedRememberedDeletesMakeArrivalIrrelevant(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		r.set = remembering
		h, next := r.start(), map[sdk.Stream]int64{}
		rapid.Check(r.t, func(t *rapid.T) {
			r.query("delete from $T; delete from $T_deleted")
			events, want := drawHistory(t)
			for some := range slices.Chunk(rapid.Permutation(events).Draw(t, "arrival"), rapid.IntRange(3, 12).Draw(t, "batch")) {
				s := rapid.SampledFrom([]sdk.Stream{streamA, streamB}).Draw(t, "stream")
				h.on(s).write(next[s], some...)
				next[s] += int64(len(some))
			}
			if got := r.query(amounts); got != want {
				t.Fatalf("got %q, want %q", got, want)
			}
		})
	})
}

// drawHistory returns changes in the order of their event times, and the amounts that they leave.
func drawHistory(t *rapid.T) (events []event, left string) {
	var rows [3]string
	for time := range 12 {
		if id := rapid.IntRange(0, 2).Draw(t, "id"); rapid.Bool().Draw(t, "deletes") {
			events, rows[id] = append(events, del(id, nil, nil, time)), ""
		} else {
			events, rows[id] = append(events, put(id, time, nil, time)), fmt.Sprintf("%d|%d ", id, time)
		}
	}
	return events, strings.TrimSpace(strings.Join(rows[:], ""))
}

func TestTypedRememberedTombstonesGoByTheRecordsTime(t *testing.T) {
	root := newTypedRig(t, "upsert")
	for set, want := range map[string]string{remembering: "2|2 3|3 4|4", "": "1|1 2|2 3|3 4|4"} {
		root.sub(want, func(r *typedRig) {
			r.set = set
			r.start().write(0, del(1).at(5), del(2).at(5), del(3).at(5), del(4).at(5), put(4, 4).at(1))
			r.start().on(streamB).write(0, put(1, 1).at(4), put(2, 2).at(5), put(3, 3).at(6))
			r.want(amounts, want)
		})
	}
}

func TestTypedRememberedDeleteOutlastsItsTombstoneAndARetry(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		r.set = remembering
		h := r.start()
		h.write(0, undecodable, del(1, nil, nil, 5), del(1), del(2, nil, nil, 5), put(4, 4))
		h.write(5, del(2), put(2, 1, nil, 3))
		h.retry(0, put(3, 3))
		h.write(7, put(1, 1, nil, 4), put(2, 2, nil, 4))
		r.want(amounts, "3|3 4|4")
		r.want("select count(*) from $T_deleted where is_put", "0")
	})
}

func TestTypedLateRowAndItsDeleteTakeTurns(t *testing.T) {
	for name, order := range map[string][2]event{"delete first": {del(1).at(5), put(1, 1).at(4)}, "row first": {put(1, 1).at(4), del(1).at(5)}} {
		t.Run(name, func(t *testing.T) {
			r := newTypedRig(t, "upsert")
			r.set = remembering
			a, b := r.start(), r.start().on(streamB)
			release := r.holdAt99()
			a.send(a.batch(0, order[0], put(9, 99)))
			r.awaitBlocked(1)
			second := b.send(b.batch(0, order[1]))
			r.awaitBlocked(2)
			release()
			b.answer(second, 1)
			r.want(amounts, "9|99")
		})
	}
}

func TestTypedRememberedDeleteSparesARowThatIsReadAgain(t *testing.T) {
	root, reset := newTypedRig(t, "upsert"), streamA
	reset.Incarnation += "~1"
	for name, c := range map[string]struct {
		stream sdk.Stream
		from   int
	}{"reset": {reset, 0}, "reset after compaction": {reset, 2}, "copy": {streamB, 0}} {
		root.sub(name, func(r *typedRig) {
			r.set = remembering
			history := []event{put(1, 1).at(10), del(1).at(30), put(1, 2).at(29)}
			r.start().write(0, history...)
			r.query("update $T set amount = 0")
			r.start().on(c.stream).write(0, history[c.from:]...)
			r.want(amounts, "1|2")
		})
	}
}

func TestTypedRememberedDeleteOutlastsTheNoteOfAPut(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		r.set = remembering
		h := r.start()
		h.write(0, undecodable, del(1, nil, nil, 10), del(2, nil, nil, 10), put(2, 1, nil, 11))
		h.write(4, put(1, 1, nil, 11))
		h.write(5, del(1), del(2), put(1, 2, nil, 5), put(2, 2, nil, 5), put(3, 3))
		r.want(amounts, "3|3")
	})
}

// In the other order, the work grows with the square of a key's notes in a transaction.
func TestTypedImpliedNotesGoBeforeNewOnesCome(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.set = remembering
	h := r.start()
	h.write(0, del(1))
	r.query(`create table seen (n serial, op text);
		create function see() returns trigger language plpgsql as $$ begin insert into seen (op) values (tg_op); return coalesce(new, old); end $$;
		create trigger see before insert or delete on $T_deleted for each row execute function see()`)
	h.write(1, del(1))
	r.want("select op from seen order by n", "DELETE INSERT")
}

func TestTypedResetStreamIgnoresItsEarlierDeletes(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		reset := streamA
		r.set, reset.Incarnation = remembering, reset.Incarnation+"~1"
		r.start().write(0, del(1, nil, nil, 9), del(2).at(30))
		h := r.start().on(reset)
		h.write(0, put(1, 1, nil, 8), del(2).at(30), undecodable.at(29))
		h.retry(2, put(2, 2).at(29))
		r.want(amounts, "1|1 2|2")
	})
}
