package pipeline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// slowRebuild runs a rebuild of 3 times 2,000 positions that takes minutes. Raw has twice as many.
func slowRebuild(t *testing.T, role Role, answerAfter time.Duration) (p *Pipeline, raw *fakeRaw, stop func()) {
	topic, raw, slow := newTopic(3, 4000), newFakeRaw(), newFakeTable(false)
	slow.script = func(w *fakeWriter, b *sdk.Batch) bool {
		receipt := sdk.AllOutcome(w.ses.ID, b, sdk.Durable, "")
		time.AfterFunc(answerAfter, func() { w.ses.Report(receipt) })
		return true
	}
	first := behindRaw(topic, raw, slow, nil, RoleIngest)
	first.Secondaries, first.UntilCaughtUp = nil, true
	if err := New(first).Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	raiseFloors(t, raw, 3, 2000)
	c := behindRaw(newTopic(0, 0), raw, slow, nil, role)
	c.Sink = cancellableRaw{raw}
	p, stop = launch(t, c)
	pause(t.Context(), time.Second)
	return p, raw, stop
}

func TestTheBacklogGrowsDuringARebuild(t *testing.T) {
	for _, role := range []Role{RoleBoth, RoleRecovery} {
		synctest.Test(t, func(t *testing.T) {
			p, raw, stop := slowRebuild(t, role, 7*time.Second)
			want := func(when string, positions int64) {
				if b := p.Status().Backlog(); b.Positions+b.Rebuilt != positions || b.Live != 12000-positions {
					t.Errorf("role %v, %s: %+v, want %d rebuilt or to rebuild", role, when, b.Backlog, positions)
				}
			}
			want("at first", 6000)
			raiseFloors(t, raw, 3, 3000)
			pause(t.Context(), 5*time.Second)
			want("five seconds later", 9000)
			raiseFloors(t, raw, 3, 4000)
			stop()
			want("after the stop", 12000)
		})
	}
}

func TestAStopThatRunsOutOfTimeStillCounts(t *testing.T) {
	for _, role := range []Role{RoleBoth, RoleRecovery} {
		synctest.Test(t, func(t *testing.T) {
			p, raw, stop := slowRebuild(t, role, time.Hour)
			raiseFloors(t, raw, 3, 4000)
			stop()
			if b := p.Status().Secondaries[0].Backlog; !b.Known() || b.Positions != 12000 {
				t.Errorf("role %v: %+v", role, b)
			}
		})
	}
}

// cancellableRaw fails a read whose context has ended, as a plugin does.
type cancellableRaw struct{ *fakeRaw }

func (r cancellableRaw) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return r.fakeRaw.Windows(ctx, lane)
}
