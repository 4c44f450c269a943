package pipeline

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// A server that ends idle connections works, and must not be waited for ever longer.
func TestASessionThatWroteIsReopenedQuickly(t *testing.T) {
	for _, gates := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			topic, table := newTopic(1, 0), newFakeTable(false)
			table.script = func(w *fakeWriter, b *sdk.Batch) bool {
				time.AfterFunc(time.Second, func() { w.ses.Fail(errors.New("idle for too long")) })
				return table.write(w, b)
			}
			c := behindRaw(topic, newFakeRaw(), table, table.tables(t, everyTenth, 100), RoleIngest)
			if gates {
				c = gatedBy(topic, table, table.tables(t, everyTenth, 100))
				c.UntilCaughtUp = false
			}
			launch(t, c)
			for end := int64(1); end <= 7; end++ { // the table refuses row 7
				topic.keep(part(0), 0, end)
				time.Sleep(1500 * time.Millisecond)
				table.want(t, part(0), 0, end)
			}
		})
	}
}
