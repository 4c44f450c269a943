//go:build services

package sink

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestConnectionsFollowPartitionsCoresAndRoom(t *testing.T) {
	for name, c := range map[string]struct {
		cores      int
		partitions []int32
		limit, set string
		want       int64
	}{
		"one for each partition": {8, []int32{0, 1, 2}, "", "", 3},
		"two for each core":      {1, []int32{0, 1, 2}, "", "", 2},
		"four at most":           {8, []int32{0, 1, 2, 3, 4, 5}, "", "", 4},
		"one for each topic":     {8, []int32{0, 0, 0}, "", "", 3},
		"as configured":          {8, []int32{0, 1, 2}, "", `,"connections":1`, 1},
		"the second is refused":  {8, []int32{0, 1, 2}, "alter role ROLE connection limit 2", "", 1},
		"only one is allowed":    {8, []int32{0, 1, 2}, "alter role ROLE connection limit 1", "", 1},
		"the role has few":       {8, []int32{0, 1, 2}, "alter role ROLE connection limit 10", "", 1},
		"the database has few":   {8, []int32{0, 1, 2}, "alter database DB connection limit 10", "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			defer func(before int) { cores = before }(cores)
			cores = c.cores
			r := newRig(t, shared)
			plain, role := r.newRole()
			plain.set, plain.role = c.set, sdk.RoleGating
			r.exec(strings.NewReplacer("ROLE", role, "DB", r.connect().Config().Database).Replace("alter database DB owner to ROLE; " + c.limit))
			s := plain.sink()
			ses := plain.open(s)
			r.exec("alter table raw add backend integer default pg_backend_pid()")
			for i, p := range c.partitions {
				k := sdk.Stream{Topic: string(rune('a' + i)), Partition: p}
				e := plain.acquire(s, "one", k)[0]
				ses.deliver(batchOf(t, piece{k, e, 0, 5, nil}), batchOf(t, piece{k, e, 5, 10, nil}))
			}
			if got := r.number("select count(distinct backend) from raw"); got != c.want {
				t.Errorf("%d connections wrote, want %d", got, c.want)
			}
			if n := int64(len(c.partitions)); r.rows() != 10*n || r.number("select count(distinct (topic, backend)) from raw") != n {
				t.Error("a stream lacks rows or has changed its connection")
			}
			r.fatal(ses.Close(t.Context()))
		})
	}
}

func TestASecondaryAddsConnectionsOnlyWhileItIsRebuilt(t *testing.T) {
	defer func(before int) { cores = before }(cores)
	cores = 4
	for name, c := range map[string]struct {
		rebuilds bool
		set      string
		want     int64
	}{
		"live":          {false, "", 1},
		"rebuilt":       {true, "", 3},
		"as configured": {true, `,"connections":1`, 1},
	} {
		r := newRig(t, shared)
		r.set, r.role, r.rebuilds = c.set, sdk.RoleSecondary, c.rebuilds
		ses := r.open(r.sink())
		r.exec("alter table raw add backend integer default pg_backend_pid()")
		for _, file := range []string{"a", "b", "c"} {
			k := sdk.Stream{Topic: "logs", Incarnation: file}
			ses.deliver(batchOf(t, piece{k, sdk.Epoch{}, 0, 5, nil}), batchOf(t, piece{k, sdk.Epoch{}, 5, 10, nil}))
		}
		if got := r.number("select count(distinct backend) from raw"); got != c.want {
			t.Errorf("%s: %d connections wrote, want %d", name, got, c.want)
		}
		if r.rows() != 30 || r.number("select count(distinct (incarnation, backend)) from raw") != 3 {
			t.Errorf("%s: a stream lacks rows or has changed its connection", name)
		}
	}
}

func TestARebuildMakesDoWithTheConnectionsThatAreLeft(t *testing.T) {
	for limit, want := range map[string]int64{"5": 4, "3": 2, "1": 1} {
		r := newRig(t, shared)
		plain, role := r.newRole()
		plain.set, plain.role, plain.rebuilds = `,"connections":4`, sdk.RoleSecondary, true
		r.exec("alter database "+r.connect().Config().Database+" owner to "+role, "alter role "+role+" connection limit "+limit)
		s := plain.sink()
		ses := plain.open(s)
		r.exec("alter table raw add backend integer default pg_backend_pid()")
		for p := range int32(4) {
			ses.deliver(batchOf(t, piece{sdk.Stream{Topic: "t", Partition: p}, sdk.Epoch{}, 0, 5, nil}))
		}
		if got := r.number("select count(distinct backend) from raw"); got != want || r.rows() != 20 {
			t.Errorf("with a limit of %s, %d connections wrote %d rows; want %d and 20", limit, got, r.rows(), want)
		}
		if want > 1 {
			_, err := s.Held(t.Context(), []sdk.Stream{streamA})
			r.fatal(err)
		}
	}
}

func TestStreamsWhoseRowsMayReplaceEachOtherShareAConnection(t *testing.T) {
	defer func(before int) { cores = before }(cores)
	cores = 4
	streams := []sdk.Stream{{Topic: "a"}, {Topic: "a", Incarnation: "next"}, {Topic: "b"}}
	for name, c := range map[string]struct {
		mode, table, set string
		want             int
	}{
		"appended":               {"append", "{contract}", "", 2},
		"one table":              {"upsert", "{contract}", "", 1},
		"a table per topic":      {"upsert", "{topic}", "", 2},
		"as configured":          {"upsert", "{contract}", `,"connections":4`, 2},
		"appended as configured": {"append", "{contract}", `,"connections":4`, 3},
	} {
		r := &typedRig{rig: newRig(t, shared), mode: c.mode, table: c.table, contracts: []sdk.Contract{orders()}}
		r.role, r.set, r.contracts[0].Topics = sdk.RoleGating, c.set, []string{"a"} // b has the contract by default
		h := r.start(streams...)
		for i, s := range streams {
			h.on(s).write(0, put(i, 1))
		}
		if got := r.number("select count(distinct pid) from _twg.backends"); got != int64(c.want) {
			t.Errorf("%s: %d connections wrote, want %d", name, got, c.want)
		}
	}
}

func TestTablesThatReferToEachOtherShareAConnection(t *testing.T) {
	defer func(before int) { cores = before }(cores)
	cores = 4
	streams := []sdk.Stream{{Topic: "a"}, {Topic: "b", Partition: 1}}
	for name, c := range map[string]struct {
		table, child, parent string
		want                 int64
	}{
		"to itself":              {"t", "t", "t", 1},
		"between topics":         {"t_{topic}", "t_a", "t_b", 1},
		"to a lookup table":      {"t_{topic}", "t_a", "lookup", 2},
		"from another":           {"t", "lookup", "t", 2},
		"between dated ones":     {"t_{topic}", "posts_20260101", "users_20260101", 2},
		"between shortened ones": {"{topic}_t", strings.Repeat("c", 54) + "_0123abcd", strings.Repeat("p", 54) + "_0123abcd", 1},
	} {
		r := &typedRig{rig: newRig(t, shared), mode: "append", table: c.table, contracts: []sdk.Contract{orders()}}
		r.role = sdk.RoleGating
		r.exec("create table "+c.parent+" (code int unique)", "create table if not exists "+c.child+" ()",
			"alter table "+c.child+" add parent int references "+c.parent+" (code)")
		h := r.start(streams...)
		for i, s := range streams {
			h.on(s).write(0, put(i, 1))
		}
		if got := r.number("select count(distinct pid) from _twg.backends"); got != c.want {
			t.Errorf("%s: %d connections wrote, want %d", name, got, c.want)
		}
	}
	waits.await(t, `without another connection reason=table \S*t_a\S* has a foreign key`)
}

func TestAPartitionsForeignKeyCountsForItsTable(t *testing.T) {
	defer func(before int) { cores = before }(cores)
	cores = 4
	r := &typedRig{rig: newRig(t, shared), mode: "append", table: "t_{topic}", contracts: []sdk.Contract{orders()}}
	r.role = sdk.RoleGating
	r.exec("create table t_c (code int unique, parent int) partition by range (code)",
		"create table rest partition of t_c default", "alter table rest add foreign key (parent) references t_c (code)")
	streams := []sdk.Stream{{Topic: "a"}, {Topic: "b"}}
	h := r.start(streams...)
	for i, s := range streams {
		h.on(s).write(0, put(i, 1))
	}
	if got := r.number("select count(distinct pid) from _twg.backends"); got != 1 {
		t.Errorf("%d connections wrote", got)
	}
}

// withOneConnection returns a rig for the owner of r's database, who may connect once.
func (r *rig) withOneConnection() *rig {
	plain, role := r.newRole()
	r.exec("alter database "+r.connect().Config().Database+" owner to "+role, "alter role "+role+" connection limit 1")
	return plain
}

func TestStoreAndSessionShareTheOnlyConnection(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	plain := r.withOneConnection()
	s := plain.sink()
	_, err := s.Streams(t.Context()) // as a host does first
	r.fatal(err)
	e := plain.acquire(s, "one", streamA)[0]
	for from := int64(0); from < 300; from += 100 {
		ses := plain.open(s)
		var wg sync.WaitGroup
		wg.Go(func() {
			for range 20 {
				if _, err := s.Acquire(t.Context(), "one", []sdk.Stream{streamB}); err != nil {
					t.Error(err)
				}
			}
		})
		for at := from; at < from+100; at += 5 {
			ses.deliver(span(t, e, at, at+5))
		}
		wg.Wait()
		ses.abort()
	}
	if got := plain.held(s, streamA); got != held(0, 300) || r.rows() != 300 {
		t.Errorf("it holds %s and %d rows", got, r.rows())
	}
}

func TestABusyStoreLetsASessionHaveTheOnlyConnection(t *testing.T) {
	t.Parallel()
	plain := newRig(t, shared).withOneConnection()
	s := plain.sink()
	e := plain.acquire(s, "one", streamA)[0]
	var opened atomic.Bool
	var wg sync.WaitGroup
	defer wg.Wait()
	defer opened.Store(true)
	for range 3 {
		wg.Go(func() {
			for !opened.Load() {
				_, _ = s.Acquire(t.Context(), "one", []sdk.Stream{streamB}) // only to keep the line busy
			}
		})
	}
	plain.open(s).deliver(span(t, e, 0, 5))
}

func TestAFullServerIsExplained(t *testing.T) {
	t.Parallel()
	plain := newRig(t, shared).withOneConnection()
	s := plain.sink()
	plain.open(s)
	if _, err := s.Streams(t.Context()); sdk.KindOf(err) != sdk.KindRetryable || !strings.Contains(err.Error(), `under "Connecting"`) {
		t.Errorf("recovery must not take the gating path's connection: %v", err)
	}
}

func TestTheStoreLeavesABlockedSessionOnceThereIsRoom(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	plain := r.withOneConnection()
	s := plain.sink()
	ses := plain.open(s)
	e := plain.acquire(s, "one", streamA)[0]
	r.exec("alter role " + s.raw.loan.db.conn.Config().User + " connection limit -1")
	locker := r.connect()
	_, err := locker.Exec(t.Context(), "begin; lock table raw in share mode")
	r.fatal(err)
	seq := ses.send(span(t, e, 0, 10))
	eventually(t, "the write to wait", func() bool {
		return r.number("select count(*) from pg_locks where relation = 'raw'::regclass and not granted") > 0
	})
	plain.acquire(s, "one", streamB)
	r.fatal(locker.Close(t.Context()))
	if got := ses.answer(seq, 1); got[0].Kind != sdk.Durable {
		t.Errorf("%+v", got)
	}
}
