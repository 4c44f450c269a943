//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestAPruneGoesOnOnlyAfterAHarmlessChangeOfItsTable(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ change, refusal string }{
		"rewritten":          {change: "alter table raw add n serial"},
		"swapped":            {swapRaw + "; insert into raw table old limit 1", "is another table"},
		"swapped for none":   {swapRaw, "is empty"},
		"truncated":          {"truncate raw", "is empty"},
		"hidden by a policy": {"alter table raw enable row level security; create policy p on raw using (position < 3)", "may hide rows"},
	} {
		t.Run(name, func(t *testing.T) {
			got, floors, err := pruneAround(t, c.change)
			if c.refusal == "" && (err != nil || got != "3 3" || floors != "3 3") {
				t.Errorf("rows %s, floors %s: %v", got, floors, err)
			} else if c.refusal != "" && (!strings.Contains(fmt.Sprint(err), c.refusal) || floors != "3 0") {
				t.Errorf("floors %s: %v", floors, err)
			}
		})
	}
}

// pruneAround prunes three old rows of two streams each, and makes the change in between.
func pruneAround(t *testing.T, change string) (rows, floors string, err error) {
	r := newTypedRig(t, "", "alter default privileges grant all on tables to public; alter default privileges grant usage on schemas to public")
	es := r.acquire(r.rig.sink(), "one", streamA, streamB)
	plain, _ := r.newRole()
	s := plain.sink()
	r.open(s).deliver(span(t, es[0], 0, 10), batchOf(t, piece{stream: streamB, epoch: es[1], next: 10}))
	r.query(`alter table _twg.coverage enable row level security; create policy pause on _twg.coverage
		using (case when stream = '` + r.query("select id from _twg.streams where partition = 1") + `' then pg_advisory_xact_lock_shared(99) is not null else true end);
		select pg_advisory_lock(99)`)
	done := make(chan []sdk.Pruned)
	go func() {
		var got []sdk.Pruned
		older := time.UnixMilli(3)
		got, err = s.Prune(t.Context(), []sdk.Prune{{Stream: streamA, Below: 10, OlderThan: older}, {Stream: streamB, Below: 10, OlderThan: older}}, false)
		done <- got
	}()
	r.awaitBlocked(1)
	r.query(change)
	r.query("select pg_advisory_unlock(99)")
	for _, p := range <-done {
		rows += fmt.Sprint(" ", p.Rows)
	}
	return strings.TrimSpace(rows), r.query("select raw_floor from _twg.streams order by partition"), err
}

// The second of two changes in a row meets the connection that the first has caused.
func TestAPruneGoesOnAfterAChangeWhileItConnects(t *testing.T) {
	t.Parallel()
	halved, s := newHalvedRig(t)
	r := &typedRig{rig: halved, conn: halved.connect()}
	r.query("alter table raw detach partition odd")
	var got []sdk.Pruned
	r.fatal(r.behind("lock _twg.targets; alter table raw attach partition odd for values with (modulus 2, remainder 1)", func() (err error) {
		got, err = s.Prune(t.Context(), []sdk.Prune{{Stream: streamA, Below: 40}}, false)
		return err
	}))
	if got[0].Rows != 40 {
		t.Errorf("deleted %d of 40 rows", got[0].Rows)
	}
}
