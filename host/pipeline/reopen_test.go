package pipeline

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// dropsIdleSessions makes a session's second write fail, as a server does that has ended
// an idle connection.
func (f *fakeTable) dropsIdleSessions() {
	var used sync.Map
	f.script = func(w *fakeWriter, b *sdk.Batch) bool {
		if _, again := used.LoadOrStore(w, true); !again {
			return f.write(w, b)
		}
		w.ses.Fail(errors.New("the connection was idle for too long"))
		return true
	}
}

// Such a server works, and must not be waited for ever longer.
func TestADroppedConnectionCostsLittleTime(t *testing.T) {
	for role, gates := range map[string]bool{"gating": true, "secondary": false} {
		t.Run(role, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, table *fakeTable) {
				table.dropsIdleSessions()
				topic, tables := newTopic(1, 0), table.tables(t, everyTenth, 100)
				c := behindRaw(topic, newFakeRaw(), table, tables, RoleBoth)
				if gates {
					c = gatedBy(topic, table, tables)
					c.UntilCaughtUp = false
				}
				launch(t, c)
				for end := int64(1); end <= 7; end++ { // the table refuses row 7
					topic.keep(part(0), 0, end)
					time.Sleep(2 * time.Second)
					table.want(t, part(0), 0, end)
				}
			})
		})
	}
}
