//go:build services

package sink

import (
	"strings"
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
		"one for each core":      {2, []int32{0, 1, 2}, "", "", 2},
		"four at most":           {8, []int32{0, 1, 2, 3, 4, 5}, "", "", 4},
		"files share one":        {8, []int32{0, 0, 0}, "", "", 1},
		"as configured":          {8, []int32{0, 1, 2}, "", `,"connections":1`, 1},
		"the second is refused":  {8, []int32{0, 1, 2}, "alter role ROLE connection limit 2", "", 1},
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
