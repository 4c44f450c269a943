package pipeline

import (
	"context"
	"time"
)

// A session that writes nothing does not break when its database fails over, so the store
// is asked meanwhile. The intervals double: a standby is unlikely to lag that far, and a
// database that suspends itself when idle should get to do so.
const (
	firstIdleCheck   = 5 * time.Second
	longestIdleCheck = time.Hour
)

// checkWhileIdle fails ses if the store has lost anything. The next session mends that.
func (p *Pipeline) checkWhileIdle(ctx context.Context, ses *session) {
	var idle, due time.Duration
	var seen uint64
	reached := true
	for p.store != nil && pause(ctx, firstIdleCheck) {
		if n := ses.durables.Load(); n != seen {
			seen, idle, due = n, 0, 0
		} else if idle += firstIdleCheck; idle >= due {
			if reached = p.checkStore(ctx, ses, !reached); reached {
				due = idle + min(idle, longestIdleCheck)
			}
		}
	}
}

// checkStore reports whether the store has answered. If not, nothing waits for it yet.
func (p *Pipeline) checkStore(ctx context.Context, ses *session, wasAway bool) bool {
	c, err := p.compareCoverage(ctx)
	switch {
	case err != nil:
		p.log.Debug("check what the idle sink holds", "error", err)
	case !c.agrees():
		ses.Fail(errFellBack)
	case wasAway:
		p.secondaries.restateFloors()
	}
	return err == nil
}
