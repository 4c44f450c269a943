package pipeline

import (
	"time"

	"github.com/twg-io/twg/sdk"
)

// commitInterval is the shortest time between two commits that nothing waits for.
const commitInterval = 100 * time.Millisecond

// pacesCommits reports whether commits are worth saving, and a late one repeats no
// record: with a store, a stream starts at the sink's first hole.
func (e *env) pacesCommits() bool {
	return e.cfg.SourceCaps.CostlyCommits && e.store != nil && e.cfg.sinkGranularity() != sdk.GranularityRecord
}

// commitIfDue keeps a trickle of records from costing the source's server a write each.
func (p *Pipeline) commitIfDue() {
	if time.Now().Before(p.nextCommit) && !p.awaitsCommit() {
		return
	}
	if p.commits.commitReady(p.in.current(), p.assigned.sending) && p.pacesCommits() {
		p.nextCommit = time.Now().Add(commitInterval)
		time.AfterFunc(commitInterval, p.box.nudge)
	}
}

func (p *Pipeline) awaitsCommit() bool {
	return p.stopping() || len(p.assigned.revokes) > 0 || p.cfg.UntilCaughtUp && p.allReceived()
}
