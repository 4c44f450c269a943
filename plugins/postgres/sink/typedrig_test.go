//go:build services

package sink

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table/tabletest"
	"github.com/twg-io/twg/test/services/postgres"
)

// typedRig is a database with the settings and contracts of a typed sink.
type typedRig struct {
	*rig
	conn        *pgx.Conn // the superuser's
	mode, table string
	contracts   []sdk.Contract
}

func newTypedRig(t *testing.T, mode string, statements ...string) *typedRig {
	return newTypedRigAt(t, shared, mode, statements...)
}

func newTypedRigAt(t *testing.T, server *postgres.Server, mode string, statements ...string) *typedRig {
	t.Parallel()
	r := &typedRig{rig: newRig(t, server), mode: mode, table: "orders", contracts: []sdk.Contract{orders()}}
	r.conn = r.connect()
	for _, sql := range statements {
		r.query(sql)
	}
	return r
}

// sub runs a subtest on a table of its own.
func (r *typedRig) sub(name string, f func(*typedRig)) {
	r.t.(*testing.T).Run(name, func(t *testing.T) {
		f(&typedRig{&rig{t: t, dsn: r.dsn, set: r.set}, r.conn, r.mode, fmt.Sprint("t", databases.Add(1)), []sdk.Contract{orders()}})
	})
}

// query spells the last result as "a|b c|d". $T stands for the table.
func (r *typedRig) query(sql string) string {
	r.t.Helper()
	results, err := r.conn.PgConn().Exec(context.Background(), strings.ReplaceAll(sql, "$T", r.table)).ReadAll()
	r.fatal(err)
	var rows []string
	for _, row := range results[len(results)-1].Rows {
		rows = append(rows, string(bytes.Join(row, []byte("|"))))
	}
	return strings.Join(rows, " ")
}

func (r *typedRig) want(sql, want string) {
	r.t.Helper()
	if got := r.query(sql); got != want {
		r.t.Errorf("%s\n got %s\nwant %s", sql, got, want)
	}
}

func (r *typedRig) sink() *Sink {
	r.t.Helper()
	s := (&rig{t: r.t, dsn: r.dsn}).sink()
	text := fmt.Sprintf(`{"dsn":%q,"table":%q,"mode":%q,"linger":"0s"%s}`, r.dsn, r.table, r.mode, r.set)
	if _, diags := s.Configure(sdk.NewSettings([]byte(text)).WithContracts(r.contracts)); diags.HasErrors() {
		r.t.Fatalf("configure: %+v", diags)
	}
	return s
}

// addEventTime makes a fourth column the event time.
func (r *typedRig) addEventTime() {
	r.contracts[0].Columns, r.contracts[0].EventTime = append(r.contracts[0].Columns, nullable("time", "int32")), "time"
}

// refusesToStart returns the SQL that the error advises.
func (r *typedRig) refusesToStart(words string) (sql string) {
	r.t.Helper()
	_, err := r.tryOpen(r.sink())
	wantFatal(r.t.(*testing.T), err, words)
	_, sql, _ = strings.Cut(err.Error(), "run: ")
	return sql
}

// typedHost does to a session what a host does.
type typedHost struct {
	*session
	sink      *Sink
	contracts []sdk.Contract
	stream    sdk.Stream
	epochs    map[sdk.Stream]sdk.Epoch
}

// start opens a session that gates the streams; without any it is a secondary's.
func (r *typedRig) start(gated ...sdk.Stream) *typedHost {
	r.t.Helper()
	s := r.sink()
	h := &typedHost{r.open(s), s, r.contracts, streamA, map[sdk.Stream]sdk.Epoch{}}
	if len(gated) > 0 {
		for i, e := range r.acquire(s, "one", gated...) {
			h.epochs[gated[i]] = e
		}
	}
	return h
}

func (h typedHost) on(s sdk.Stream) *typedHost {
	h.stream = s
	return &h
}

// event is a record and what became of it. The zero event was filtered.
type event struct {
	rows      []tabletest.Row
	refused   bool
	contract  int
	timestamp int64
}

var undecodable = event{refused: true}

func put(values ...any) event { return event{rows: []tabletest.Row{{Values: values}}} }
func del(values ...any) event { return event{rows: []tabletest.Row{{Values: values, Delete: true}}} }

func (e event) keeping(columns ...int) event { e.rows[0].Unchanged = columns; return e }
func (e event) and(other event) event        { e.rows = append(e.rows, other.rows...); return e }
func (e event) of(contract int) event        { e.contract = contract; return e }
func (e event) at(timestamp int64) event     { e.timestamp = timestamp; return e }

// puts are rows for the keys [from, next), with the key as their amount.
func puts(from, next int) (out []event) {
	for id := from; id < next; id++ {
		out = append(out, put(id, id))
	}
	return out
}

// batch has the events at positions from first on.
func (h *typedHost) batch(first int64, events ...event) *sdk.Batch {
	typed, recs := &sdk.Typed{}, plain(first, first+int64(len(events)))
	rows := make([][]tabletest.Row, len(h.contracts))
	for i, e := range events {
		recs[i].TimestampMS = cmp.Or(e.timestamp, recs[i].TimestampMS)
		for _, row := range e.rows {
			row.At = i
			rows[e.contract] = append(rows[e.contract], row)
		}
		if e.refused {
			typed.Refused = append(typed.Refused, sdk.Refusal{Row: i, Contract: h.contracts[e.contract].Name, Reason: sdk.RefusedByDecoder})
		}
	}
	for i, c := range h.contracts {
		if len(rows[i]) > 0 {
			typed.Tables = append(typed.Tables, tabletest.Rows(c, rows[i]...))
		}
	}
	return h.wrap(typed, first, first+int64(len(events)), recs...)
}

func (h *typedHost) wrap(typed *sdk.Typed, from, next int64, recs ...frame.Record) *sdk.Batch {
	b := batchOf(h.t, piece{h.stream, h.epochs[h.stream], from, next, append([]frame.Record{}, recs...)})
	b.Typed = typed
	return b
}

func (h *typedHost) offer(b *sdk.Batch) sdk.Outcome {
	h.t.Helper()
	return h.answer(h.send(b), 1)[0]
}

func (h *typedHost) wantOutcome(b *sdk.Batch, kind sdk.OutcomeKind, words string) sdk.Outcome {
	h.t.Helper()
	o := h.offer(b)
	if o.Kind != kind || !strings.Contains(o.Reason, words) {
		h.t.Fatalf("got %+v, want %s with %q", o, kind, words)
	}
	return o
}

// write sends whole records, and returns the positions that the table refused.
func (h *typedHost) write(first int64, events ...event) []int64 {
	h.t.Helper()
	b := h.batch(first, events...)
	b.Typed.Whole = true
	return h.wantOutcome(b, sdk.Durable, "").Kept
}

func (h *typedHost) retry(first int64, events ...event) []int64 {
	h.t.Helper()
	b := h.batch(first, events...)
	b.Typed.Whole, b.Typed.Retry, b.Spans[0].Epoch = true, true, sdk.Epoch{}
	return h.wantOutcome(b, sdk.Durable, "").Kept
}

// awaitBlocked waits until n sessions of the database wait for a lock.
func (r *typedRig) awaitBlocked(n int) {
	r.t.Helper()
	eventually(r.t, "sessions wait for a lock", func() bool {
		return r.query("select pg_stat_clear_snapshot(); select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'") == fmt.Sprint(n)
	})
}

// holdAt99 makes transactions stop before a row with the amount 99, until release.
func (r *typedRig) holdAt99() (release func()) {
	r.query(`create function hold() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock_shared(99); return new; end';
		create trigger hold before insert on $T for each row when (new.amount = 99) execute function hold(); select pg_advisory_lock(99)`)
	return func() { r.query("select pg_advisory_unlock(99)") }
}

const (
	amounts  = "select id, amount from $T order by 1, 2"
	kept     = "select position, reason, rule from $T_refused order by 1"
	positive = "alter table $T add constraint positive check (amount >= 0)"
)
