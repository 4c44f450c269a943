//go:build services

package sink

import (
	"fmt"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// divide moves some rows of a store's table to a partition of their own, where they have the ctids of others.
func divide(table, column, value string) string {
	return fmt.Sprintf(`alter table _twg.%[1]s rename to whole; create table _twg.%[1]s (like _twg.whole including all) partition by list (%[2]s);
		create table _twg.these partition of _twg.%[1]s for values in ('%[3]s'); create table _twg.others partition of _twg.%[1]s default;
		insert into _twg.%[1]s table _twg.whole`, table, column, value)
}

func TestPartitionedCoverageLosesNoIntervalOfAnotherStream(t *testing.T) {
	t.Parallel()
	for name, tidy := range map[string]func(*rig, *Sink){
		"promotion": func(r *rig, s *Sink) { r.acquire(s, "one", streamA) },
		"join":      func(r *rig, s *Sink) { r.own(s) },
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, shared)
			s := r.sink()
			e, ses := r.acquire(s, "one", streamB)[0], r.open(s)
			ses.deliver(batchOf(t, piece{stream: streamB, epoch: e, next: 5}), batchOf(t, piece{stream: streamB, epoch: e, from: 7, next: 9}))
			for p := int64(40); p > 0; p-- {
				ses.deliver(span(t, sdk.Epoch{}, p-1, p))
			}
			r.exec(divide("coverage", "lane", "raw"))
			if tidy(r, s); r.held(s, streamB) != held(0, 5, 7, 9) {
				t.Error(r.held(s, streamB))
			}
		})
	}
}

func TestPartitionedBackendsForgetNoLiveOne(t *testing.T) {
	r := newTypedRig(t, "")
	s := r.rig.sink()
	es, ses := r.acquire(s, "one", streamA, streamB), r.open(s)
	ses.deliver(batchOf(t, piece{stream: streamB, epoch: es[1], next: 1}))
	r.query("insert into _twg.backends (pid, started, session, stream) select 0, now(), id, id from _twg.streams where partition = 0;" + divide("backends", "pid", "0"))
	ses.deliver(span(t, es[0], 0, 1))
	r.want("select count(*), min(pid) > 0 from _twg.backends", "2|t")
}
