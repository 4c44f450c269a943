package pipeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// Part is the part of a pipeline that waits.
type Part string

// The parts.
const (
	PartSource   Part = "source"
	PartSink     Part = "sink"
	PartRecovery Part = "recovery"
)

// Wait is why a part of the pipeline is not making progress, as far as the host can tell.
type Wait struct {
	Part Part
	// Lane names a secondary; it is empty on the gating path.
	Lane   string
	Reason string
	// Until is the end of the wait or the next attempt; zero if it is not known.
	Since, Until time.Time
	// Vague means that a reason from the part's plugin, if any, is more precise.
	Vague bool
	// Routine marks normal operation, which is not worth logging.
	Routine bool
}

// waits lists at most one wait per part, given the rest of the status.
func (p *Pipeline) waits(s *Status) []Wait {
	var all []Wait
	if p.cfg.Role != RoleRecovery {
		source, sink := p.commits.wait(), cmp.Or(schemaWait(p.cfg.Tables, ""), p.out.wait(s, p.fileAge()))
		if !p.stopping() {
			source = cmp.Or(p.outlivedWait(), p.in.wait(s), p.streamsWait(s), source, p.health.wait(s))
		}
		source.Part, sink.Part = PartSource, PartSink
		all = append(all, source, sink)
	}
	return slices.DeleteFunc(append(all, p.secondaries.waits()...), func(w Wait) bool { return w.Reason == "" })
}

func (p *Pipeline) outlivedWait() Wait {
	if !p.outlivesSource() {
		return Wait{}
	}
	return Wait{Reason: "it has failed, and is reopened once the sink confirms what it had delivered", Since: p.in.failingSince}
}

func (p *Pipeline) streamsWait(s *Status) Wait {
	switch o := &s.Observed; {
	case o.Pending != "":
		return Wait{Reason: o.Pending, Since: o.PendingSince, Vague: true}
	case o.Absent != "":
		return Wait{Reason: o.Absent, Since: o.AbsentSince}
	case o.Idle != "":
		return Wait{Reason: o.Idle, Since: o.IdleSince, Vague: true}
	case p.cfg.UntilCaughtUp && p.caughtUp() && p.in.topics.pending() != "":
		return Wait{Reason: p.in.topics.pending(), Since: latest(p.created, s.LastDurable), Vague: true}
	case p.assigned.count() == 0:
		return p.assigned.emptyWait(p.in.topics.list != nil)
	}
	return Wait{}
}

// emptyWait does not blame a group while nothing shows that its brokers have answered.
func (a *assignments) emptyWait(knowsTopics bool) Wait {
	reason := "the group has assigned no stream to this host"
	switch {
	case a.cfg.SourceCaps.Position != sdk.PositionBroker:
		reason = "the source has found nothing to read"
	case !knowsTopics && a.droppedAt.IsZero():
		reason = "the source has reported no topic or stream yet, and may still be connecting"
	}
	return Wait{Reason: reason, Since: latest(a.created, a.droppedAt), Vague: true}
}

func (in *inbound) wait(s *Status) Wait {
	switch o := &s.Observed; {
	case o.SourceError != nil:
		return Wait{Reason: "reopening after: " + o.SourceError.Error(), Since: o.SourceSince, Until: in.retryAt, Vague: true}
	case !o.SourceOpen:
		return Wait{Reason: "the source is still opening", Since: in.created, Vague: true}
	}
	return Wait{}
}

func (cm *committer) wait() Wait {
	switch {
	case cm.since.IsZero():
		return Wait{}
	case cm.stats.err != nil:
		return Wait{Reason: "committing again after: " + cm.stats.err.Error(), Since: cm.stats.failingSince, Until: cm.retry}
	}
	return Wait{Reason: "a commit has not been answered", Since: cm.since, Vague: true}
}

func (h *health) wait(s *Status) Wait {
	since := latest(h.created, s.Observed.Oldest, s.LastDurable)
	switch {
	case h.pressure.Paused() && h.memory() >= h.cfg.FlowControl.Pressure.MemoryDegraded:
		return Wait{Reason: "reading is paused because memory is near its limit (memory_limit, or the container's)", Since: since}
	case h.pressure.Paused() || s.Observed.Batches > 0 && h.usedUp():
		return Wait{Reason: "memory_budget is used up by records that the sink has not confirmed", Since: since}
	}
	return Wait{}
}

func (o *outbound) wait(s *Status, fileAge time.Duration) Wait {
	switch {
	case o.stopping() && o.drained():
		return Wait{}
	case s.SinkError != nil:
		return Wait{Reason: "reopening after: " + s.SinkError.Error(), Since: s.Observed.SinkSince, Until: o.history.retryAt, Vague: true}
	case o.ses == nil:
		return Wait{Reason: "the sink is still opening", Since: latest(o.created, o.history.closedAt), Vague: true}
	case len(o.items) == 0:
		return Wait{}
	case o.items[0].holding > 0:
		return Wait{Reason: "a record that it cannot take is waiting for the audit sink", Since: o.items[0].heldSince}
	case s.Flow.WriteError != nil && o.items[0].attempts > 0:
		return Wait{Reason: s.Flow.WriteError.Error(), Since: s.Flow.WriteFailing, Until: o.history.retryAt, Vague: true}
	}
	return o.receiptWait(s, fileAge)
}

// receiptWait tells a sink that is filling a file from one that owes an answer.
func (o *outbound) receiptWait(s *Status, fileAge time.Duration) Wait {
	w := Wait{Reason: "the sink has not confirmed what it was sent", Since: latest(s.Observed.Oldest, s.LastDurable), Vague: true}
	switch {
	case !o.cfg.SinkCaps.HoldsUntilClose:
	case o.flushPending():
		w.Since = latest(w.Since, o.flushedAt)
	default:
		w.Reason, w.Routine = o.unconfirmedKind()+" become durable when the sink completes its file", true
		w.Until = o.oldestUnflushed().Add(cmp.Or(fileAge, o.cfg.MaxAckDelay))
	}
	return w
}

// unconfirmedKind does not speak of records where only cursors or transaction markers wait.
func (o *outbound) unconfirmedKind() string {
	if slices.ContainsFunc(o.items, func(it *item) bool { return it.records > 0 }) {
		return "records"
	}
	return "positions"
}

func (sec *secondaries) waits() (all []Wait) {
	for i, l := range sec.lanes {
		if s := l.Status(); !s.Open && s.Err != nil && !sec.stopping() {
			all = append(all, Wait{Part: PartSink, Lane: s.Name, Reason: "reopening after: " + s.Err.Error(), Since: s.Failing, Until: s.Retry, Vague: true})
		} else {
			all = append(all, schemaWait(sec.cfg.Secondaries[i].Tables, s.Name))
		}
	}
	for _, s := range sec.cfg.Secondaries[len(sec.lanes):] { // a host that only recovers has no lanes
		all = append(all, schemaWait(s.Tables, s.Name))
	}
	for _, worker := range sec.workers {
		w := worker.Waiting()
		all = append(all, Wait{Part: PartRecovery, Lane: worker.lane, Reason: w.Reason, Since: w.Since, Until: w.Until})
	}
	return all
}

// schemaWait is the longest wait of a sink's streams for a schema.
func schemaWait(t *typed.Tables, lane string) Wait {
	if f := t.LongestWait(); f != nil {
		return Wait{Part: PartSink, Lane: lane, Reason: fmt.Sprintf("%s is %v", f.Stream, f), Since: f.Since}
	}
	return Wait{}
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
