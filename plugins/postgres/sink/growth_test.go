//go:build services

package sink

import (
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A statement that reads all of a table for a few streams makes each of them cost
// as much as all the others. Which plan the server picks depends on its statistics.
func TestStoreReadsFewRowsForEachStream(t *testing.T) {
	groups := slices.Concat(slices.Repeat([]int{2}, 20), []int{1000, 1000, 1000}, slices.Repeat([]int{5}, 60))
	for name, analyzeAt := range map[string]int{"without statistics": -1, "with those of a few streams": 2, "with those of many": 23} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, shared)
			s := r.sink()
			ses, streams := r.open(s), 0
			for i, n := range groups {
				if i == analyzeAt {
					r.exec("analyze")
				}
				r.useStreams(s, ses, streams, n)
				streams += n
			}
			if n := r.rowsReadInStore(2*streams) / streams; n > 60 {
				t.Errorf("%d rows were read for each stream", n)
			}
		})
	}
}

// useStreams does with n new streams what a host with a secondary does.
func (r *rig) useStreams(s *Sink, ses *session, first, n int) {
	streams := make([]sdk.Stream, n)
	for i := range streams {
		streams[i] = sdk.Stream{Cluster: "c", Topic: "t", Partition: int32(first + i)}
	}
	epochs := r.acquire(s, "host", streams...)
	_, err := s.Cursors(r.t.Context(), streams)
	r.fatal(err)
	for _, at := range []int64{1, 0} { // the second interval takes the place of the first
		pieces, records := make([]piece, n), make([]sdk.CoverageRecord, n)
		for i, k := range streams {
			pieces[i] = piece{stream: k, epoch: epochs[i], from: at, next: at + 1}
			records[i] = sdk.CoverageRecord{Stream: k, Held: []coverage.Interval{{From: at, Next: at + 1}}, LiveFloor: 2 - at}
		}
		ses.deliver(batchOf(r.t, pieces...))
		r.fatal(s.Record(r.t.Context(), "copy", records))
	}
	_, err = s.Floors(r.t.Context(), "copy", streams)
	r.fatal(err)
}

// rowsReadInStore ends the other connections, which makes them report what they did,
// and waits until the report has all the rows that were written.
func (r *rig) rowsReadInStore(written int) int {
	const others = "select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()"
	eventually(r.t, "the server has its statistics", func() bool {
		return r.number(others) == 0 && r.number("select n_tup_ins from pg_stat_user_tables where relname = 'raw'") == int64(written)
	})
	return int(r.number("select sum(seq_tup_read + coalesce(idx_tup_fetch, 0))::bigint from pg_stat_user_tables where schemaname = '_twg'"))
}

func TestDeferredTriggersKeepTheirPlannerSettings(t *testing.T) {
	r := newRig(t, shared)
	s := r.sink()
	epoch := r.acquire(s, "host", streamA)[0]
	r.exec("create table seen (same boolean)", `create function note() returns trigger language plpgsql as $$begin
			insert into seen select setting = reset_val from pg_settings where name in ('enable_seqscan', 'jit'); return null; end$$`,
		"create constraint trigger note after insert on raw initially deferred for each row execute function note()")
	r.open(s).deliver(batchOf(t, piece{stream: streamA, epoch: epoch, next: 1}))
	if n := r.number("select count(*) from seen where same"); n != 2 {
		t.Errorf("the trigger saw %d of 2 settings as they were", n)
	}
}
