//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestOnlyATableThatWasSetBackIsRefused(t *testing.T) {
	t.Parallel()
	const (
		reload = "create table backup as table raw; truncate raw; insert into raw table backup"
		newest = "delete from raw where position = 39;"
	)
	for name, c := range map[string]struct {
		change  string
		refused bool
	}{
		"loaded from an older copy":    {newest + reload, true},
		"loaded from a current copy":   {reload, false},
		"altered":                      {"alter table raw add n float default random()", false},
		"oldest deleted, repacked":     {"delete from raw where position < 30;" + reload, false},
		"newest deleted, vacuumed":     {newest + "vacuum full raw", false},
		"newest hidden by a policy":    {reload + "; alter table raw enable row level security; create policy p on raw using (position < 39)", false},
		"only the columns may be read": {reload + "; revoke select on raw from public; grant select (_twg_record_id) on raw to public", false},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := newHalvedRig(t)
			for sql := range strings.SplitSeq(c.change, ";") {
				r.exec(sql)
			}
			plain, _ := r.newRole()
			_, err := plain.sink().Coverage(t.Context(), sdk.LaneRaw, []sdk.Stream{streamA})
			if c.refused != (err != nil) || c.refused && !strings.Contains(err.Error(), "older backup") {
				t.Errorf("got %v, want a refusal: %t", err, c.refused)
			}
		})
	}
}

func TestASecondaryGoesByItsNewestRow(t *testing.T) {
	t.Parallel()
	for kept, want := range map[string]string{"position < 19": held(), "position >= 10": held(0, 20)} {
		t.Run(kept, func(t *testing.T) {
			r := newRig(t, shared)
			ses := r.open(r.sink())
			r.exec("alter table raw add check (position < 20)")
			ses.deliver(batchOf(t, piece{stream: streamB, next: 6}))
			ses.answer(ses.send(span(t, sdk.Epoch{}, 0, 21)), 1)
			r.exec("create table backup as select * from raw where " + kept + "; truncate raw; insert into raw table backup")
			if got := r.own(r.sink()); got != want {
				t.Errorf("it says that it holds %s, want %s", got, want)
			}
		})
	}
}
