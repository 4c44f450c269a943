package pipeline

import (
	"cmp"
	"slices"
	"time"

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

// Wait is why a part of the pipeline stands still, as far as the host can tell.
type Wait struct {
	Part Part
	// Lane names a secondary; it is empty on the gating path.
	Lane   string
	Reason string
	// Until is the end of the wait or the next attempt; zero if it is not known.
	Since, Until time.Time
	// Vague: if the part's plugin gives a reason, that is the better one.
	Vague bool
	// Routine: it is how the pipeline works, and not worth a line in the log.
	Routine bool
}

// moments date the waits. Owned by the loop.
type moments struct {
	began       time.Time
	dropped     time.Time // when an assignment last ended
	sourceRetry time.Time
	sinkClosed  time.Time
	sinkRetry   time.Time
}

// waits lists at most one wait for each part. It follows observe.
func (p *Pipeline) waits() []Wait {
	var all []Wait
	if p.cfg.Role != RoleRecovery {
		source, sink := p.commitWait(), cmp.Or(schemaWait(p.cfg.Tables, ""), p.sinkWait())
		if p.stopping == nil {
			source = cmp.Or(p.openingWait(), p.streamsWait(), source, p.budgetWait())
		}
		source.Part, sink.Part = PartSource, PartSink
		all = append(all, source, sink)
	}
	return slices.DeleteFunc(append(all, p.secondaryWaits()...), func(w Wait) bool { return w.Reason == "" })
}

func (p *Pipeline) openingWait() Wait {
	switch o := &p.stat.Observed; {
	case o.SourceError != nil:
		return Wait{Reason: "reopening after: " + o.SourceError.Error(), Since: o.SourceSince, Until: p.at.sourceRetry, Vague: true}
	case !o.SourceOpen:
		return Wait{Reason: "the source is still opening", Since: p.at.began, Vague: true}
	}
	return Wait{}
}

func (p *Pipeline) streamsWait() Wait {
	switch o := &p.stat.Observed; {
	case o.Pending != "":
		return Wait{Reason: o.Pending, Since: o.PendingSince, Vague: true}
	case o.Absent != "":
		return Wait{Reason: o.Absent, Since: o.AbsentSince}
	case o.Idle != "":
		return Wait{Reason: o.Idle, Since: o.IdleSince, Vague: true}
	case p.cfg.UntilCaughtUp && p.caughtUp() && p.topics.pending() != "":
		return Wait{Reason: p.topics.pending(), Since: latest(p.at.began, p.stat.LastDurable), Vague: true}
	case len(p.streams) == 0:
		return Wait{Reason: p.unassigned(), Since: latest(p.at.began, p.at.dropped), Vague: true}
	}
	return Wait{}
}

func (p *Pipeline) unassigned() string {
	if p.cfg.SourceCaps.Position == sdk.PositionBroker {
		return "the group has assigned no stream to this host"
	}
	return "the source has found nothing to read"
}

func (p *Pipeline) commitWait() Wait {
	switch o := &p.stat.Observed; {
	case p.commits.since.IsZero():
		return Wait{}
	case o.CommitError != nil:
		return Wait{Reason: "committing again after: " + o.CommitError.Error(), Since: o.CommitSince, Until: p.commits.retry}
	}
	return Wait{Reason: "a commit has not been answered", Since: p.commits.since, Vague: true}
}

func (p *Pipeline) budgetWait() Wait {
	since := latest(p.at.began, p.stat.Observed.Oldest, p.stat.LastDurable)
	switch adm := p.flow.adm; {
	case p.flow.pressure.Paused() && p.flow.memory() >= p.cfg.FlowControl.Pressure.MemoryDegraded:
		return Wait{Reason: "reading is paused because memory is near its limit (memory_limit, or the container's)", Since: since}
	case p.flow.pressure.Paused() || len(p.out.items) > 0 && adm.Credit() <= 0:
		return Wait{Reason: "memory_budget is used up by records that the sink has not confirmed", Since: since}
	}
	return Wait{}
}

func (p *Pipeline) sinkWait() Wait {
	switch o := &p.stat.Observed; {
	case p.stopping != nil && len(p.out.sent) == 0:
		return Wait{}
	case p.stat.SinkError != nil:
		return Wait{Reason: "reopening after: " + p.stat.SinkError.Error(), Since: o.SinkSince, Until: p.at.sinkRetry, Vague: true}
	case p.out.ses == nil:
		return Wait{Reason: "the sink is still opening", Since: latest(p.at.began, p.at.sinkClosed), Vague: true}
	case len(p.out.items) == 0:
		return Wait{}
	case p.flow.failing != nil && p.out.items[0].attempts > 0:
		return Wait{Reason: p.flow.failing.Error(), Since: p.flow.failingSince, Until: p.at.sinkRetry, Vague: true}
	}
	return p.receiptWait()
}

// receiptWait tells a sink that is filling a file from one that owes an answer.
func (p *Pipeline) receiptWait() Wait {
	w := Wait{Reason: "the sink has not confirmed what it was sent", Since: latest(p.stat.Observed.Oldest, p.stat.LastDurable), Vague: true}
	switch {
	case !p.cfg.SinkCaps.HoldsUntilClose:
	case p.out.owesFlush():
		w.Since = latest(w.Since, p.out.askedAt)
	default:
		w.Reason, w.Routine = "records become durable when the sink completes its file", true
		w.Until = p.out.oldestUnasked().Add(cmp.Or(p.fileAge(), p.cfg.MaxAckDelay))
	}
	return w
}

func (p *Pipeline) secondaryWaits() (all []Wait) {
	for i, l := range p.lanes {
		if s := l.Status(); !s.Open && s.Err != nil && p.stopping == nil {
			all = append(all, Wait{Part: PartSink, Lane: s.Name, Reason: "reopening after: " + s.Err.Error(), Since: s.Failing, Until: s.Retry, Vague: true})
		} else {
			all = append(all, schemaWait(p.cfg.Secondaries[i].Tables, s.Name))
		}
	}
	for _, s := range p.cfg.Secondaries[len(p.lanes):] { // of a host that only recovers
		all = append(all, schemaWait(s.Tables, s.Name))
	}
	for i, worker := range p.workers {
		w := worker.Waiting()
		all = append(all, Wait{Part: PartRecovery, Lane: p.workerNames[i], Reason: w.Reason, Since: w.Since, Until: w.Until})
	}
	return all
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
