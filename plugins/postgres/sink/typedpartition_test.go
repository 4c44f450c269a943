//go:build services

package sink

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

// moveOutOfDefault does what pg_partman's partition_data functions do, short of committing.
const moveOutOfDefault = `begin; create table low (like $T);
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
			r := newTypedRig(t, "upsert", "create table $T (id bigint primary key) partition by range (id); create table rest partition of $T default")
			h := r.start(streamA)
			h.write(0, put(1, 1, "a"), put(2, 2, "b"))
			r.query(moveOutOfDefault)
			seq := h.send(h.batch(2, c.change))
			r.awaitBlocked(1)
			r.query("commit")
			if o := h.answer(seq, 1)[0]; o.Kind != sdk.Durable {
				t.Fatalf("%+v", o)
			}
			r.want("select id, amount, note from $T order by 1", c.want)
		})
	}
}
