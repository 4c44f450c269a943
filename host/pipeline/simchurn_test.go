package pipeline

import (
	"log/slog"
	"time"
)

// churnFault is one that only a churning world has, and has often.
func (s *sim) churnFault(who, what string) bool {
	return s.kind == churning && s.faultNow(who+"/churn", 4, what)
}

// checkGivenUp notices at once that a host abandons a stream which its source still has.
// By the end of the schedule a rebalance would nearly always have hidden that.
func (e simEars) checkGivenUp(r slog.Record) {
	e.s.mu.Lock()
	defer e.s.mu.Unlock()
	for attr := range r.Attrs {
		for _, p := range e.s.alive() {
			if attr.Value.String() == p.at.String() && p.isSettledWith(e.who) {
				e.s.wrong("INV4: %s gives up %s, which its source still has", e.who, p.name)
			}
		}
	}
}

// isSettledWith reports whether a host has the log and has been told so. The lock is held.
func (p *simLog) isSettledWith(host string) bool {
	r := p.owner
	return r != nil && r.h.name == host && r.ctx.Err() == nil && time.Since(p.assignedAt) > 0
}
