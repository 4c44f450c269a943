//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const reload = "create table backup as table raw; truncate raw; insert into raw table backup"

func TestOnlyATableThatWasSetBackIsRefused(t *testing.T) {
	t.Parallel()
	const newest = "delete from raw where position = 39;"
	for name, c := range map[string]struct {
		change  string
		refused bool
	}{
		"loaded from an older copy":    {newest + reload, true},
		"loaded from a current copy":   {reload, false},
		"altered":                      {"alter table raw add n float default random()", false},
		"oldest deleted, repacked":     {"delete from raw where position < 30;" + reload, false},
		"newest deleted, vacuumed":     {newest + "vacuum full raw", false},
		"newest deleted, updated":      {newest + "update raw set key = ''; vacuum full raw", false},
		"newest hidden by a policy":    {reload + "; alter table raw enable row level security; create policy p on raw using (position < 39)", false},
		"only the columns may be read": {reload + "; revoke select on raw from public; grant select (_twg_record_id) on raw to public", false},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := newHalvedRig(t)
			for sql := range strings.SplitSeq(c.change, ";") {
				r.exec(sql)
			}
			plain, _ := r.newRole()
			plain.wantSetBack(c.refused)
		})
	}
}

func (r *rig) wantSetBack(refused bool) {
	r.t.Helper()
	_, err := r.sink().Held(r.t.Context(), []sdk.Stream{streamA})
	if refused != (err != nil) || refused && !strings.Contains(err.Error(), "older backup") {
		r.t.Errorf("got %v, want a refusal: %t", err, refused)
	}
}

func TestASecondaryIsSetBackIfItLacksItsNewestRow(t *testing.T) {
	t.Parallel()
	const dumped = "update _twg.floors set lane = lane;" // all have one age then
	for name, c := range map[string]struct {
		change  string
		refused bool
	}{
		"newest":         {"delete from raw where position = 19;", true},
		"oldest":         {"delete from raw where position < 10;", false},
		"newest, dumped": {dumped + "delete from raw where position = 19;", true},
		"oldest, dumped": {dumped + "delete from raw where position < 10;", true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, shared)
			ses := r.open(r.sink())
			r.exec("alter table raw add check (position < 20)")
			ses.deliver(batchOf(t, piece{stream: streamB, next: 6}))
			ses.answer(ses.send(span(t, sdk.Epoch{}, 0, 21)), 1)
			r.exec(c.change + reload)
			r.wantSetBack(c.refused)
		})
	}
}

func TestATableIsSetBackByATransactionOlderThanItsLastRow(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	ses := r.open(r.sink())
	ses.deliver(span(t, sdk.Epoch{}, 0, 10))
	restorer := r.connect()
	_, err := restorer.Exec(t.Context(), "begin; create table backup as table raw")
	r.fatal(err)
	ses.deliver(span(t, sdk.Epoch{}, 10, 20))
	_, err = restorer.Exec(t.Context(), "truncate raw; insert into raw table backup; commit")
	r.fatal(err)
	r.wantSetBack(true)
}

func TestALoneSinkNeedsNoRightsToFloors(t *testing.T) {
	t.Parallel()
	r, _ := newHalvedRig(t)
	r.exec("revoke all on _twg.floors from public;" + reload)
	plain, _ := r.newRole()
	s := plain.sink()
	r.open(s).deliver(batchOf(t, piece{stream: streamB, epoch: r.acquire(s, "two", streamB)[0], next: 6}))
	if r.rows() != 46 {
		t.Errorf("%d rows", r.rows())
	}
}

func TestATableStaysSetBackUntilItHasItsRows(t *testing.T) {
	t.Parallel()
	r, _ := newHalvedRig(t)
	r.exec("create table whole as table raw; delete from raw where position = 39;" + reload)
	r.wantSetBack(true)
	r.exec("vacuum full raw")
	r.wantSetBack(true)
	r.exec("insert into raw table whole on conflict do nothing")
	r.wantSetBack(false)
}

func TestAPrunedTableIsNotSetBack(t *testing.T) {
	t.Parallel()
	r, s := newHalvedRig(t)
	r.open(r.sink()).deliver(batchOf(t, piece{stream: streamB, epoch: r.acquire(s, "two", streamB)[0], next: 6}))
	_, err := s.Prune(t.Context(), []sdk.Prune{{Stream: streamB, Below: 6}}, false)
	r.fatal(err)
	r.exec(reload)
	r.wantSetBack(false)
}
