//go:build services

package storage

import (
	"strings"
	"testing"

	pg "github.com/twg-io/twg/plugins/postgres/sink"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/services/postgres"
)

// failingOver is a database whose DSN names another server first.
type failingOver struct {
	database
	first string
}

func (d failingOver) plugin(t *testing.T) (sdk.Sink, sdk.Capabilities) {
	s := pg.New()
	return s, configure(t, s, settings{"dsn": strings.Replace(d.DSN(""), "@", "@"+d.first+",", 1), "table": "raw"})
}

func TestFailoverToAStandbyThatLagged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fail  func(*postgres.Server)
		later int
	}{
		"killed while idle": {(*postgres.Server).Kill, 0},
		"frozen while busy": {(*postgres.Server).Freeze, 50},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			primary, p := newDatabase(t), newTopic(t, fake(t).ListenAddrs(), "orders")
			p.produce("a", 100)
			h := run(t, p, primary, nil)
			h.untilCommitted(100)
			h.stop()
			standby, err := primary.StaleStandby(t.Context())
			must(t, err)
			t.Cleanup(func() { must(t, standby.Close()) })
			db := failingOver{database{standby}, primary.Addr()}
			h = run(t, p, db, nil)
			p.produce("b", 100)
			h.untilCommitted(200)
			c.fail(primary.Server)
			must(t, standby.Promote(t.Context()))
			p.produce("b", c.later)
			incarnation := onlyIncarnation(t, db)
			h.until("the rows to be there", func() bool { return len(db.rows(t)[incarnation]) == 200+c.later })
			h.stop()
			want(t, db, incarnation, 0, append(words("a", 100), words("b", 100+c.later)...)...)
			if alarms := h.pipe.Status().Alarms; alarms == 0 {
				t.Error("no alarm")
			}
		})
	}
}
