//go:build services

package sink

import (
	"fmt"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const (
	swapRaw      = "alter table raw rename to old; create table raw (like old including all)"
	partitionRaw = "alter table raw rename to old; create table raw (like old including all) partition by range (_twg_record_id); create table part partition of raw default"
)

// behind runs read so that it has to wait for the transaction of change.
func (r *typedRig) behind(change string, read func() error) error {
	r.t.Helper()
	r.query("begin; " + change)
	done := make(chan error, 1)
	go func() { done <- read() }()
	r.awaitBlocked(1)
	r.query("commit")
	return <-done
}

func TestAReplayBehindAChangeGivesAllRowsOrNothing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ before, change, refusal string }{
		"rewritten":           {change: "alter table raw add column n uuid default gen_random_uuid()"},
		"partition rewritten": {before: partitionRaw, change: "alter table part set unlogged; alter table part set logged"},
		"coverage rewritten":  {change: "alter table _twg.coverage add column n uuid default gen_random_uuid()"},
		"loaded again":        {change: "create temp table saved as table raw; truncate raw; insert into raw table saved"},
		"truncated":           {change: "truncate raw", refusal: "is empty"},
		"swapped":             {change: swapRaw + "; insert into raw table old limit 1", refusal: "is another table"},
		"hidden by a policy":  {change: "alter table raw enable row level security; create policy p on raw using (position < 5)", refusal: "may hide rows"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newTypedRig(t, "", "alter default privileges grant all on tables to public; alter default privileges grant usage on schemas to public")
			e := r.acquire(r.rig.sink(), "one", streamA)[0]
			r.exec(c.before)
			plain, _ := r.newRole()
			s, rows := plain.sink(), 0
			r.open(s).deliver(span(t, e, 0, 10))
			r.replay(s, streamA, 0, 10) // leaves a connection that has checked the table
			err := r.behind(c.change, func() error {
				_, err := s.Replay(t.Context(), sdk.Window{Stream: streamA, Next: 10}, func(b *sdk.Batch) error {
					if rows += b.Frame.NumRecords(); c.refusal != "" {
						t.Error("a batch was given, whose positions would count as delivered")
					}
					return nil
				})
				return err
			})
			if c.refusal != "" {
				wantFatal(t, err, c.refusal)
			} else if err != nil || rows != 10 {
				t.Errorf("%d of 10 rows: %v", rows, err)
			}
		})
	}
}

func TestRefusedRecordsAreListedBehindARewrite(t *testing.T) {
	r := newTypedRig(t, "append")
	r.query("alter database " + r.query("select current_database()") + " set default_transaction_isolation = serializable")
	h, listed := r.start(streamA), 0
	h.write(0, undecodable)
	err := r.behind("alter table orders_refused add column n serial", func() error {
		return h.sink.ListRefused(t.Context(), sdk.RefusedQuery{}, func(*sdk.RefusedRecord) error { listed++; return nil })
	})
	if err != nil || listed != 1 {
		t.Errorf("%d of 1 records: %v", listed, err)
	}
}

func TestASessionEndsWhoseRawTableNoLongerFits(t *testing.T) {
	t.Parallel()
	for words, change := range map[string]string{
		"is empty":            swapRaw,
		"is jsonb, not bytea": "alter table raw alter value type jsonb using to_jsonb(value)",
		"has no default":      "alter table raw add column n int not null default 0; alter table raw alter n drop default",
	} {
		t.Run(words, func(t *testing.T) {
			r := newRig(t, shared)
			s := r.sink()
			e, ses := r.acquire(s, "one", streamA)[0], r.open(s)
			ses.deliver(span(t, e, 0, 10))
			r.exec(change)
			seq := ses.send(span(t, e, 10, 20))
			if err := ses.failure(); len(ses.said(seq)) > 0 {
				t.Errorf("answered %+v before %v", ses.said(seq), err)
			}
			_, err := r.tryOpen(s)
			wantFatal(t, err, words)
		})
	}
}

func TestAnUnloggedPartitionThatIsAddedIsNoticed(t *testing.T) {
	r := newTypedRig(t, "append", `create table orders (id bigint) partition by range (id);
		create table middle partition of orders default partition by range (id);
		create table low partition of middle for values from (0) to (5)`)
	h := r.start(streamA)
	r.query("create unlogged table high partition of middle default")
	h.send(h.batch(5, puts(5, 10)...))
	wantFatal(t, h.failure(), "high is unlogged")
	r.want("select count(*) from orders", "0")
}

func TestAForeignPartitionIsRefused(t *testing.T) {
	r := newTypedRig(t, "append", `create table orders (id bigint) partition by range (id);
		create table low partition of orders for values from (0) to (100)`)
	h := r.start(streamA)
	r.query(fmt.Sprintf(`create foreign data wrapper %s; create server %[1]s foreign data wrapper %[1]s;
		create foreign table high partition of orders default server %[1]s`, fmt.Sprint("far", databases.Add(1))))
	h.send(h.batch(5, puts(5, 10)...))
	wantFatal(t, h.failure(), "high is a foreign table")
	r.want("select count(*) from low", "0")
}

func TestARefusedRecordIsNotKeptInATableThatHasBecomeUnlogged(t *testing.T) {
	r := newTypedRig(t, "append")
	h := r.start(streamA)
	r.query("alter table orders_refused set unlogged")
	h.send(h.batch(0, undecodable))
	wantFatal(t, h.failure(), "orders_refused is unlogged")
	r.want("select count(*) from orders_refused", "0")
}

func TestWhatMaySplitATableIsWarnedOf(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ table, change, want string }{
		"table":  {"moved", "alter table $T rename to old", `was dropped or renamed.*"moved"`},
		"column": {"respelled", "alter table $T rename amount to total", `adding "amount" to table "public"."respelled", beside "total", which`},
		"schema": {"shadowed_{topic}", "create schema authorization current_user", `write table = "public.shadowed_{topic}"`},
	} {
		t.Run(name, func(t *testing.T) {
			r := newTypedRig(t, "append")
			r.table = c.table
			r.start(streamA).write(0, puts(0, 5)...)
			r.query(c.change)
			r.start(streamA).write(5, puts(5, 10)...)
			waits.await(t, c.want)
		})
	}
}

func TestCoverageTellsOfAGateThatHasLostItsRows(t *testing.T) {
	t.Parallel()
	for change, want := range map[string]struct{ words, restore string }{
		"truncate raw":   {"is empty", "select"},
		"drop table raw": {"is gone", "create table raw ()"}, // nothing is in its way
		swapRaw:          {"is another table", "select"},
	} {
		t.Run(change, func(t *testing.T) {
			r := newRig(t, shared)
			s := r.sink()
			r.open(s).deliver(span(t, r.acquire(s, "one", streamA)[0], 0, 10))
			r.exec(change)
			for range 2 {
				_, err := s.Coverage(t.Context(), sdk.LaneRaw, []sdk.Stream{streamA})
				wantFatal(t, err, want.words)
			}
			r.exec(want.restore)
		})
	}
}
