package pipeline

import (
	"context"
	"fmt"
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

// checkWhileIdle also checks a busy session once, for the floors that went with the one before.
func (p *Pipeline) checkWhileIdle(ctx context.Context, ses *session) {
	var idle, due time.Duration
	var seen uint64
	for checked := false; p.store != nil && pause(ctx, firstIdleCheck); {
		idle += firstIdleCheck
		if n := ses.durables.Load(); n != seen {
			seen, idle, due = n, 0, firstIdleCheck
		}
		if checked && idle < due {
			continue
		}
		if err := p.checkStore(ctx, ses); err != nil {
			p.log.Debug("check what the sink holds", "error", err) // nothing waits for it
			continue
		}
		checked, due = true, idle+min(idle, longestIdleCheck)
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
