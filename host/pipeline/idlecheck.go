package pipeline

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// A session that writes nothing does not break when its database fails over, so the store
// is asked meanwhile. The intervals double: a standby is unlikely to lag that far, and a
// database that suspends itself when idle should get to do so.
const (
	firstIdleCheck   = 5 * time.Second
	longestIdleCheck = time.Hour
)

// idlePace doubles the time between the checks of a sink that is not written to.
type idlePace struct {
	writes    uint64
	idle, due time.Duration // since the last write
}

// tick lets firstIdleCheck pass, and reports whether a check is due.
func (p *idlePace) tick(writes uint64) bool {
	p.idle += firstIdleCheck
	if writes != p.writes {
		*p = idlePace{writes: writes, due: firstIdleCheck}
	}
	return p.idle >= p.due
}

func (p *idlePace) checked() { p.due = p.idle + min(p.idle, longestIdleCheck) }

// checkWhileIdle also checks a busy session once, for the floors that went with the one before.
func (p *Pipeline) checkWhileIdle(ctx context.Context, ses *session) {
	var pace idlePace
	var alarm sync.Once
	for checked := false; p.store != nil && pause(ctx, firstIdleCheck); {
		if !pace.tick(ses.durables.Load()) && checked {
			continue
		}
		switch err := p.checkStore(ctx, ses); {
		case err != nil && sdk.KindOf(err) == sdk.KindFatal: // the next write halts, if it is affected
			alarm.Do(func() { p.postAlarm(unconfirmed(err).Error()) })
		case err != nil:
			p.log.Debug("check what the sink holds", "error", err) // nothing waits for it
			continue
		}
		pace.checked()
		checked = true
	}
}

// checkStore fails ses if the store has lost rows. The next session mends that.
func (p *Pipeline) checkStore(ctx context.Context, ses *session) error {
	c, err := p.compareCoverage(ctx)
	if err != nil {
		return err
	}
	if !c.agrees() {
		ses.Fail(errFellBack)
		return nil
	}
	return p.secondaries.mendFloors(ctx, c)
}

// mendFloors has the lanes record the live floors that the store has lost. Recovery
// would never reach an idle or finished stream's last records otherwise.
func (sec *secondaries) mendFloors(ctx context.Context, c *comparison) error {
	streams, ends := streamsOf(c.all()), c.revokedEnds()
	for i := 0; i < len(sec.lanes) && len(streams) > 0; i++ {
		floors, err := sec.store.(sdk.RecoveryStore).Floors(ctx, sec.cfg.Secondaries[i].Name, streams)
		if err != nil {
			return fmt.Errorf("read live floors: %w", err)
		}
		for _, f := range floors {
			sec.lanes[i].Restate(f.Stream, f.Live, ends[f.Stream])
		}
	}
	return nil
}

// revokedEnds returns how far each revoked stream was confirmed without a hole.
func (c *comparison) revokedEnds() map[sdk.Stream]int64 {
	ends := map[sdk.Stream]int64{}
	for _, r := range c.revoked {
		if len(r.held) > 0 && r.held[0].From == 0 {
			ends[r.stream] = r.held[0].Next
		}
	}
	return ends
}
