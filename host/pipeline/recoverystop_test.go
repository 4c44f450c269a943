package pipeline

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// What is sent and not recorded would be sent again, and a sink may then have it twice.
func TestAStopWaitsForTheAnswersToWhatIsBeingRebuilt(t *testing.T) {
	for _, role := range []Role{RoleBoth, RoleRecovery} {
		for kind, answers := range map[sdk.OutcomeKind]bool{sdk.Durable: true, sdk.Retryable: false} {
			synctest.Test(t, func(t *testing.T) {
				topic, raw, slow := newTopic(3, 400), newFakeRaw(), newFakeTable(false)
				var sent atomic.Int64
				slow.script = func(w *fakeWriter, b *sdk.Batch) bool {
					if answers {
						sent.Add(b.Spans[0].Next - b.Spans[0].From)
					}
					receipt := sdk.AllOutcome(w.ses.ID, b, kind, "")
					time.AfterFunc(2*time.Second, func() { w.ses.Report(receipt) })
					return true
				}
				first := behindRaw(topic, raw, slow, nil, RoleIngest)
				first.Secondaries = nil
				_, stop := launch(t, first)
				time.Sleep(5 * time.Second)
				stop()
				c := behindRaw(topic, raw, slow, nil, role)
				c.Secondaries[0].Attempts = 100
				raiseFloors(t, raw, 3, 400)
				p, stop := launch(t, c)
				time.Sleep(12*time.Second + 123*time.Millisecond)
				began := time.Now()
				stop()
				rebuilt, took := p.Status().Backlog().Rebuilt, time.Since(began)
				if rebuilt != sent.Load() || answers != (rebuilt > 0) || took > 2*time.Second {
					t.Errorf("role %v, answer %v: %d rows were sent and %d recorded, after a stop of %v", role, kind, sent.Load(), rebuilt, took)
				}
			})
		}
	}
}

func raiseFloors(t *testing.T, raw *fakeRaw, streams int, floor int64) {
	for i := range streams {
		if err := raw.Record(t.Context(), "db", []sdk.CoverageRecord{{Stream: part(i), LiveFloor: floor}}); err != nil {
			t.Fatal(err)
		}
	}
}
