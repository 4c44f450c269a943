//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// forgetSequence leaves the store as logical replication does.
const forgetSequence = "alter table _twg.windows alter id restart"

func TestWindowsGoOnWithoutTheirSequence(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	r.plan(s, window(0, 10), window(10, 20), window(20, 30))
	r.exec(forgetSequence)
	r.plan(s, window(30, 40))
	r.exec(forgetSequence)
	w := r.claim(s, "one")
	r.fatal(s.CompleteWindow(t.Context(), sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Unrecoverable: []coverage.Interval{within(4, 6)}}))
	if got := r.windows(s); got != "1:[0,4)open 6:[4,6)unrecoverable 5:[6,10)open 2:[10,20)open 3:[20,30)open 4:[30,40)open " {
		t.Error(got)
	}
}

func TestARoleThatMayNotAdvanceTheSequenceSaysHow(t *testing.T) {
	t.Parallel()
	r, _ := newHalvedRig(t)
	plain, _ := r.newRole()
	s := plain.sink()
	r.plan(s, window(0, 10), window(10, 20), window(20, 30))
	r.exec(forgetSequence)
	_, err := s.PlanWindows(t.Context(), lake, []sdk.RecoveryWindow{window(30, 40)})
	_, sql, advised := strings.Cut(fmt.Sprint(err), "owner run: ")
	if !advised {
		t.Fatal(err)
	}
	r.exec(sql)
	if got := r.plan(s, window(30, 40)); got != "4:[30,40)open " {
		t.Error(got)
	}
}

func TestAStoreWithoutItsRowsIsCalledThat(t *testing.T) {
	r := newTypedRig(t, "append")
	r.start().write(0, put(0, 0))
	r.query("truncate _twg.layout")
	r.refusesToStart("copied without its rows")
	r.refusesToStart("repeats every row")
}

// PostgreSQL 18 objects in the same way to a generated column in a replica identity.
func TestAPublicationThatForbidsUpdatesIsNamedAsTheCause(t *testing.T) {
	r := newTypedRig(t, "upsert", "create table orders (id bigint primary key, amount bigint)", "create publication large for table orders where (amount > 9)")
	_, err := r.tryOpen(r.sink())
	if !strings.Contains(fmt.Sprint(err), "is not part of the replica identity") {
		t.Error(err)
	}
}
