//go:build services

package sink

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Changes of a raw table that has only the default partition rest. Each keeps all rows.
var reshapings = map[string]string{
	"rewritten": "alter table raw add column n uuid default gen_random_uuid()",
	"refilled":  "create temp table saved as table raw; truncate rest; insert into raw table saved",
	"moved":     moveRawOutOfDefault,
	"split": `alter table raw detach partition rest; create table low partition of raw for values from (minvalue) to (maxvalue);
		insert into raw table rest; drop table rest`,
}

const moveRawOutOfDefault = `create table low (like raw); with moved as (delete from rest returning *) insert into low select * from moved;
	alter table raw attach partition low for values from (minvalue) to (maxvalue)`

// newPartitionedRig has an empty raw table, and a role that owns nothing and may not name the partition.
func newPartitionedRig(t *testing.T) (*typedRig, *rig) {
	r := newTypedRig(t, "", "alter default privileges grant all on tables to public; alter default privileges grant usage on schemas to public")
	r.acquire(r.rig.sink(), "one", streamB)
	r.query(`alter table raw rename to old; create table raw (like old including all) partition by range (_twg_record_id);
		create table rest partition of raw default; revoke all on rest from public`)
	plain, role := r.newRole()
	r.query("alter role " + role + " set default_transaction_isolation = 'repeatable read'")
	return r, plain
}

func behindEachReshaping(t *testing.T, f func(r *typedRig, plain *rig, change string)) {
	t.Parallel()
	for name, change := range reshapings {
		t.Run(name, func(t *testing.T) {
			r, plain := newPartitionedRig(t)
			f(r, plain, change)
		})
	}
}

func TestAPruneBehindAChangeSparesYoungRows(t *testing.T) {
	behindEachReshaping(t, func(r *typedRig, plain *rig, change string) {
		s := plain.sink()
		r.open(s).deliver(span(r.t, r.acquire(s, "one", streamA)[0], 0, 10))
		o := s.raw.conn
		r.fatal(r.behind(change, func() error {
			_, err := o.store.Prune(r.t.Context(), o.conn, []sdk.Prune{{Stream: streamA, Below: 10, OlderThan: time.UnixMilli(3)}}, false, func(context.Context) error { return nil })
			return err
		}))
		r.want("select count(*), (select max(raw_floor) from _twg.streams) from raw", "7|3")
	})
}

func TestATableIsNotEmptyBehindAChange(t *testing.T) {
	behindEachReshaping(t, func(r *typedRig, plain *rig, change string) {
		s := plain.sink()
		r.open(s).deliver(span(r.t, r.acquire(s, "one", streamA)[0], 0, 10))
		r.query("update _twg.targets set file = 1 where target = 'public.raw'") // as after an earlier change
		o := s.raw.conn
		r.fatal(r.behind(change, func() error { return o.store.Open(r.t.Context(), o.conn) }))
	})
}

func TestRowsOfASecondaryAreFoundBehindAChange(t *testing.T) {
	behindEachReshaping(t, func(r *typedRig, plain *rig, change string) {
		s := plain.sink()
		r.acquire(s, "one", streamB)
		r.open(s).deliver(span(r.t, sdk.Epoch{}, 0, 10))
		r.fatal(r.behind(change, func() error {
			_, err := s.Acquire(r.t.Context(), "one", []sdk.Stream{streamA})
			return err
		}))
		r.want("select from_position, next_position from _twg.coverage where lane = 'raw'", "0|10")
	})
}

func TestTheLastRowIsFoundBehindAChange(t *testing.T) {
	behindEachReshaping(t, func(r *typedRig, plain *rig, change string) {
		s := plain.sink()
		r.open(s).deliver(span(r.t, r.acquire(s, "one", streamA)[0], 0, 10))
		r.query("delete from _twg.coverage")
		r.wantEndBehind(change, s, sdk.LaneRows, 10)
	})
}

func TestCoverageIsReadBehindARewrite(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"streams", "coverage"} {
		t.Run(table, func(t *testing.T) {
			r, plain := newPartitionedRig(t)
			s := plain.sink()
			r.open(s).deliver(span(t, r.acquire(s, "one", streamA)[0], 0, 10))
			r.held(s, streamA) // prepares the statements
			r.wantEndBehind("alter table _twg."+table+" add n uuid default gen_random_uuid()", s, sdk.LaneRaw, 10)
		})
	}
}

func (r *typedRig) wantEndBehind(change string, s *Sink, lane string, want int64) {
	r.t.Helper()
	r.fatal(r.behind(change, func() error {
		got, err := s.Coverage(r.t.Context(), lane, []sdk.Stream{streamA})
		if err == nil && got[0].Set.End() != want {
			return fmt.Errorf("got %v, want it to end at %d", got[0].Set.Held(), want)
		}
		return err
	}))
}

func TestAReplayBehindAChangeOfADetachedPartitionGivesAllRowsOrNothing(t *testing.T) {
	t.Parallel()
	const rewrite = "alter table odd add n serial; alter table odd drop n;"
	for name, change := range map[string]string{
		"rewritten":             rewrite,
		"copied back, emptied":  "create table anew (like raw); insert into anew table odd; truncate odd; alter table raw attach partition anew for values with (modulus 2, remainder 1)",
		"swapped":               "alter table odd rename to archive; create table odd (like raw)",
		"rewritten, attached":   "lock table _twg.targets;" + rewrite + "alter table raw attach partition odd for values with (modulus 2, remainder 1)",
		"its note is rewritten": "alter table _twg.targets add n serial; alter table _twg.targets drop n",
	} {
		t.Run(name, func(t *testing.T) {
			halved, s := newHalvedRig(t)
			r := &typedRig{rig: halved, conn: halved.connect()}
			r.query("alter table raw detach partition odd")
			_, err := s.Replay(t.Context(), sdk.Window{Stream: streamB, Next: 1}, nil) // leaves a connection that has checked the table
			r.fatal(err)
			var rows int
			err = r.behind(change, func() (err error) { rows, err = countReplayed(t, s); return err })
			if rows != 40 && (err == nil || rows > 0) {
				t.Errorf("%d of 40 rows: %v", rows, err)
			}
		})
	}
}

// Attached again, the partition is no longer looked at as a detached one, and the snapshot is too old for its rows.
func TestAReplayNoticesAPartitionThatIsRewrittenAndAttachedMeanwhile(t *testing.T) {
	t.Parallel()
	halved, s := newHalvedRig(t)
	r := &typedRig{rig: halved, conn: halved.connect()}
	r.query("alter table raw detach partition odd;" + pauseAtCoverage)
	_, err := s.Replay(t.Context(), sdk.Window{Stream: streamB, Next: 1}, nil)
	r.fatal(err)
	const change = `select pg_advisory_xact_lock(99); alter table odd add n serial; alter table odd drop n;
		alter table raw attach partition odd for values with (modulus 2, remainder 1)`
	var rows int
	if err := r.behind(change, func() (err error) { rows, err = countReplayed(t, s); return err }); rows != 40 || err != nil {
		t.Errorf("%d of 40 rows: %v", rows, err)
	}
}

// pauseAtCoverage has a role that does not own the store wait for advisory lock 99, with its snapshot taken.
const pauseAtCoverage = `alter table _twg.coverage enable row level security;
	create policy pause on _twg.coverage using (pg_advisory_xact_lock_shared(99) is not null)`
