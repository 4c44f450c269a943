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

// change is a record of the model. Its amount is its index in the history, which is
// also its timestamp, and negative while the table is to refuse it.
type change struct {
	stream, key, time int
	deletes, partial  bool
	fault             string // "decode", "sink" or none
}

func (c change) event(index int) event {
	amount := index
	if c.fault == "sink" {
		amount = -1 - index
	}
	e := put(c.key, amount, fmt.Sprint("n", index), c.time)
	switch {
	case c.fault == "decode":
		e = undecodable
	case c.deletes:
		e = del(c.key)
	case c.partial:
		e = put(c.key, amount, nil, c.time).keeping(2)
	}
	return e.at(int64(index + 1))
}

const modelKeys = 3

// replayChanges is the dumb way: one record after another, into an array.
func replayChanges(history []change, timed bool) string {
	var table [modelKeys]struct {
		there        bool
		amount, time int
		note         string
	}
	for i, c := range history {
		switch row := &table[c.key]; {
		case c.fault != "":
		case c.deletes:
			row.there, row.note = false, ""
		case !timed || !row.there || c.time >= row.time:
			if row.there, row.amount, row.time = true, i, c.time; !c.partial {
				row.note = fmt.Sprint("n", i)
			}
		}
	}
	var rows []string
	for key, row := range table {
		if row.there {
			rows = append(rows, fmt.Sprintf("%d|%d|%s", key, row.amount, row.note))
		}
	}
	return strings.Join(rows, " ")
}

// upsertRun is one history, written through two hosts.
type upsertRun struct {
	r       *typedRig
	hosts   [2]*typedHost
	streams [2]sdk.Stream
	logs    [2][]event
	history []change
	keys    int // the fewer, the more rows of a transaction meet
	// partials excludes retries: one cannot mend what a later row has left unchanged.
	timed, partials bool
}

func (u *upsertRun) host(t *rapid.T, stream int) *typedHost {
	return u.hosts[rapid.IntRange(0, 1).Draw(t, "host")].on(u.streams[stream])
}

func (u *upsertRun) drawChange(t *rapid.T, stream int) change {
	c := change{stream: stream, key: rapid.IntRange(0, u.keys-1).Draw(t, "key"), time: rapid.IntRange(0, 2).Draw(t, "time"),
		fault: rapid.SampledFrom([]string{"", "", "decode", "", "", "sink", "", ""}).Draw(t, "fault")}
	// With event times, a delete that is retried cannot bring back what has lost meanwhile.
	c.deletes = c.fault != "sink" && (!u.timed || c.fault == "") && rapid.IntRange(0, 3).Draw(t, "deletes") == 1
	c.partial = u.partials && rapid.Bool().Draw(t, "partial")
	return c
}

// write sends new records, behind some that were sent before.
func (u *upsertRun) write(t *rapid.T, stream int) {
	log := &u.logs[stream]
	from := rapid.IntRange(max(len(*log)-4, 0), len(*log)).Draw(t, "from")
	for range rapid.IntRange(1, 8).Draw(t, "records") {
		c := u.drawChange(t, stream)
		*log, u.history = append(*log, c.event(len(u.history))), append(u.history, c)
	}
	if rapid.IntRange(0, 7).Draw(t, "staged") == 3 {
		*log = append(*log, puts(100, 170)...)
	}
	u.host(t, stream).write(int64(from), (*log)[from:]...)
}

// retry mends one of the records that the sink keeps.
func (u *upsertRun) retry(t *rapid.T) {
	if refused := strings.Fields(u.r.query("select position, timestamp_ms - 1 from $T_refused order by 2")); len(refused) > 0 {
		var position, index int
		_, err := fmt.Sscanf(rapid.SampledFrom(refused).Draw(t, "retried"), "%d|%d", &position, &index)
		u.r.fatal(err)
		c := &u.history[index]
		c.fault = ""
		u.host(t, c.stream).retry(int64(position), c.event(index))
	}
}

func (u *upsertRun) step(t *rapid.T) {
	stream := rapid.IntRange(0, 1).Draw(t, "stream")
	switch what := rapid.SampledFrom([]string{"write", "retry", "write", "retry", "gap"}).Draw(t, "step"); {
	case what == "retry" && !u.partials:
		u.retry(t)
	case what == "gap":
		h := u.host(t, stream)
		h.wantOutcome(h.batch(int64(len(u.logs[stream])+1), put(0, 999)), sdk.Retryable, "in order")
	default:
		u.write(t, stream)
	}
	undecoded := len(slices.DeleteFunc(slices.Clone(u.history), func(c change) bool { return c.fault != "decode" }))
	got := u.r.query("select id, amount, note from $T where id < 100 order by 1") + "; " + u.r.query("select count(*) from $T_refused where reason = 'decode'")
	if want := fmt.Sprint(replayChanges(u.history, u.timed), "; ", undecoded); got != want {
		t.Fatalf("got %s, want %s, after %+v", got, want, u.history)
	}
}

func TestTypedUpsertEqualsADumbReplay(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table bare (id bigint primary key)", "set synchronous_commit = off")
	var tables []upsertRun
	for _, name := range []string{"plain", "timed", "bare"} {
		c := orders()
		if c.Columns = append(c.Columns, nullable("time", "int32")); name == "timed" {
			c.EventTime = "time"
		}
		on := &typedRig{r.rig, r.conn, r.mode, name, []sdk.Contract{c}}
		tables = append(tables, upsertRun{r: on, hosts: [2]*typedHost{on.start(), on.start()}, streams: [2]sdk.Stream{streamA, streamB}, timed: name == "timed"})
		on.query(positive)
	}
	rapid.Check(t, func(t *rapid.T) {
		u := tables[rapid.IntRange(0, 2).Draw(t, "table")]
		u.keys = rapid.IntRange(1, modelKeys).Draw(t, "keys")
		u.partials = rapid.IntRange(0, 2).Draw(t, "partials") == 0
		u.r.query("delete from $T; delete from $T_refused; delete from $T_deleted; delete from _twg.coverage")
		for range 7 {
			u.step(t)
		}
	})
}
