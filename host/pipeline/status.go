package pipeline

import (
	"time"

	"github.com/twg-io/twg/host/lane"
	"github.com/twg-io/twg/host/recovery"
)

// Status is a snapshot of a pipeline.
type Status struct {
	Records int64 // made durable by this run, as the sink answered
	Bytes   int64 // their frames, in proportion
	// FirstRecord is when the first record arrived, LastDurable when the latest
	// receipt did.
	FirstRecord    time.Time
	LastDurable    time.Time
	InFlight       int64 // bytes of the frames that are held
	Alarms         int
	SourceRestarts int
	SinkRestarts   int
	SinkOpen       bool
	SinkReached    bool // a session was open at some time
	// SinkError is why the newest session has ended or could not be opened; nil
	// while one is open.
	SinkError   error
	Flow        Flow
	Streams     []StreamStatus
	Secondaries []SecondaryStatus
	Observed    Observed
	// Waits include those that have only just begun.
	Waits []Wait
}

// Observed is the part of a Status that only health checks and metrics use. A time
// is zero when its condition does not hold.
type Observed struct {
	Stopping bool
	// SourceError is why the source last failed, until it is seen to work again.
	// SourceSince is the first failure in that series.
	SourceOpen  bool
	SourceError error
	SourceSince time.Time
	// Pending and Absent say which topics cannot be read, if any, and why. A source
	// whose servers do not answer lists all its topics.
	Pending, Absent           string
	PendingSince, AbsentSince time.Time
	// Idle says which assigned streams are not being read, if any, and why.
	// IdleSince is when the first of them became idle.
	Idle      string
	IdleSince time.Time
	// SinkSince is when writes began to fail, while there is a SinkError.
	SinkSince time.Time
	// Batches counts those that are not yet fully durable. Oldest is when the first
	// of them arrived.
	Batches int
	Oldest  time.Time
	// Uncommitted is when a durable position began to wait for its commit.
	Uncommitted             time.Time
	Commits, CommitFailures int64
	CommitError             error
	CommitSince             time.Time
	// Measured describes the gating sink.
	Measured
}

// SecondaryStatus describes one secondary.
type SecondaryStatus struct {
	Name string
	// Live is the live lane, Measured what it was sent; the zero values in a
	// recovery host.
	Live     lane.Status
	Measured Measured
	// Backlog is what recovery has left to do; the zero value in an ingest
	// host.
	Backlog recovery.Backlog
}

// Backlog is what recovery has left to do, in total and per secondary. On a host
// that does not recover it is all zeros, including Backlog.At.
func (s Status) Backlog() recovery.Total {
	sinks := make([]recovery.SinkBacklog, len(s.Secondaries))
	for i, x := range s.Secondaries {
		sinks[i] = recovery.SinkBacklog{Lane: x.Name, Backlog: x.Backlog}
	}
	return recovery.Sum(sinks)
}

// Status may be called at any time, from any goroutine, once Run has begun.
func (p *Pipeline) Status() Status {
	reply := make(chan Status, 2) // the mailbox may answer after answerDuring has
	p.box.post(func() { reply <- p.snapshot() })
	select {
	case s := <-reply:
		return s
	case p.askClosing <- reply:
		return <-reply
	case <-p.done:
		return p.final // the loop has ended, so this no longer changes
	}
}

// snapshot has each owner fill in its part of the status.
func (p *Pipeline) snapshot() Status {
	s := Status{Alarms: p.alarms, InFlight: p.health.budget.Frames(), Flow: p.health.status(), Secondaries: p.secondaries.status()}
	s.Observed.Stopping = p.leaving()
	p.in.report(&s, p.assigned.count() > 0)
	p.assigned.report(&s, p.out.oldestTimestamps(p.assigned.runCount()))
	p.out.report(&s)
	p.commits.report(&s.Observed)
	s.Waits = p.waits(&s)
	return s
}
