//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// moveOutOfDefault does what pg_partman's partition_data functions do, short of committing.
const moveOutOfDefault = `create table low (like $T);
	with moved as (delete from rest returning *) insert into low select * from moved;
	alter table $T attach partition low for values from (0) to (10)`

func TestTypedChangeFindsARowThatLeavesTheDefaultPartition(t *testing.T) {
	for name, c := range map[string]struct {
		change event
		want   string
	}{
		"delete":    {del(1), "2|2|b"},
		"unchanged": {put(1, 5).keeping(2), "1|5|a 2|2|b"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newPartitionedTypedRig(t, "upsert")
			h := r.start(streamA)
			h.write(0, put(1, 1, "a"), put(2, 2, "b"))
			r.writeBehind(moveOutOfDefault, h, h.batch(2, c.change))
			r.want("select id, amount, note from $T order by 1", c.want)
		})
	}
}

// newPartitionedTypedRig has twg's own columns, and only the default partition rest.
func newPartitionedTypedRig(t *testing.T, mode string) *typedRig {
	r := newTypedRig(t, mode)
	r.table = "model"
	r.start()
	r.table = "orders"
	r.query("create table $T (like model including all) partition by range (id); create table rest partition of $T default")
	return r
}

func TestTypedRowIsNotRefusedWhileItsPartitionIsAdded(t *testing.T) {
	r := newPartitionedTypedRig(t, "append")
	r.query("create table high partition of $T for values from (10) to (20); alter table high add constraint positive check (amount >= 0)")
	h := r.start(streamA)
	h.write(0, put(2, 2))
	b := h.batch(1, put(11, -1), put(1, 1)) // the first makes it go row by row
	b.Typed.Whole = true
	r.writeBehind(moveOutOfDefault, h, b)
	r.want(amounts, "1|1 2|2")
}

func TestTypedRowThatLosesToOneItWaitedForIsNotRefused(t *testing.T) {
	r := newPartitionedTypedRig(t, "upsert")
	h := r.start(streamA)
	h.write(0, put(1, 1), undecodable)
	b := h.batch(1, put(1, 2))
	b.Typed.Whole, b.Typed.Retry, b.Spans[0].Epoch = true, true, sdk.Epoch{}
	r.writeBehind("update $T set amount = 3, _twg_position = 9", h, b)
	r.want(kept, "")
}

// writeBehind has b wait for the transaction of change.
func (r *typedRig) writeBehind(change string, h *typedHost, b *sdk.Batch) {
	r.t.Helper()
	r.fatal(r.behind(change, func() error { h.send(b); return nil }))
	if o := h.answer(h.seq, 1)[0]; o.Kind != sdk.Durable {
		r.t.Fatalf("%+v", o)
	}
}

func TestTypedRowsAreReadWhileTheyLeaveTheDefaultPartition(t *testing.T) {
	r := newPartitionedTypedRig(t, "append")
	h, rows := r.start(streamA), 0
	h.write(0, puts(0, 5)...)
	err := r.behind(moveOutOfDefault, func() error {
		return h.sink.ReadTable(t.Context(), sdk.TableQuery{Contract: r.contracts[0].Name, Columns: []string{"id"}}, func([]string) error { rows++; return nil })
	})
	if err != nil || rows != 5 {
		t.Errorf("%d of 5 rows: %v", rows, err)
	}
}

func TestTypedLastRowIsFoundWhileItLeavesTheDefaultPartition(t *testing.T) {
	r := newPartitionedTypedRig(t, "upsert")
	h := r.start(streamA)
	h.write(0, puts(0, 5)...)
	r.query("delete from _twg.coverage")
	r.wantEndBehind(moveOutOfDefault, h.sink, sdk.LaneRows, 5)
}

// A lock on each of thousands of partitions would overflow the server's lock table.
func TestTypedLastRowLeavesThePartitionsOfOtherTopicsAlone(t *testing.T) {
	r := newTypedRig(t, "append")
	r.table, r.set = "model", `,"statement_timeout":"5s"`
	r.start()
	r.table = "orders"
	r.query(`create table $T (like model) partition by list (_twg_topic);
		create table other partition of $T for values in ('other'); create table rest partition of $T default`)
	h := r.start(streamA)
	h.write(0, puts(0, 5)...)
	r.query("delete from _twg.coverage")
	r.query("begin; lock table other")
	got, err := h.sink.Coverage(t.Context(), sdk.LaneRows, []sdk.Stream{streamA})
	if r.query("commit"); err != nil || got[0].Set.End() != 5 {
		t.Errorf("%v, %v", got, err)
	}
}

func TestTypedLastRowIsFoundBehindAChangeOfASubpartition(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]string{
		"moved": strings.ReplaceAll(moveOutOfDefault, "alter table $T", "alter table middle"),
		"split": `alter table middle detach partition rest; create table low partition of middle for values from (0) to (10);
			insert into middle table rest; drop table rest`,
	} {
		t.Run(name, func(t *testing.T) {
			r := newPartitionedTypedRig(t, "append")
			r.query(`drop table rest; create table middle partition of $T for values from (0) to (20) partition by range (id);
				create table rest partition of middle default`)
			h := r.start(streamA)
			h.write(0, puts(0, 5)...)
			r.query("delete from _twg.coverage")
			r.wantEndBehind(change, h.sink, sdk.LaneRows, 5)
		})
	}
}
