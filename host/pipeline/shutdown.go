package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

// shutdown tracks a stop: reading ends, the batches in flight are flushed,
// answered and committed, and then everything is closed.
type shutdown struct {
	onBegin func()
	abandon context.CancelFunc // gives up on whatever is still closing

	// since is where shutdown_timeout counts from. A source may be drained between then and begun.
	since time.Time
	begun bool
	err   error // nil if the stop was requested
	loss  error // for Run to return; unlike err, it lets the stop wait for the sink
	// drainBy is when waiting for batches ends. The remaining time is for closing
	// the plugins' sessions, until timer calls abandon.
	drainBy time.Time
	timer   *time.Timer
}

// ErrShutdownTimeout means that a graceful stop ran out of time.
var ErrShutdownTimeout = errors.New("shutdown_timeout passed")

var errGivenUp = errors.New("records that the sink has not confirmed are given up, and the source cannot send them again")

func (e *env) stopping() bool { return e.shutdown.begun }

// leaving reports whether the pipeline is stopping, or draining its source to do so.
func (e *env) leaving() bool { return !e.shutdown.since.IsZero() }

// halting reports whether the pipeline is stopping because of an error.
func (e *env) halting() bool { return e.shutdown.err != nil }

// stop begins the shutdown. The first error is the one that Run returns.
func (e *env) stop(err error) {
	s := &e.shutdown
	if s.err == nil {
		s.err = err
	}
	if s.begun {
		return
	}
	s.begun, s.since = true, cmp.Or(s.since, time.Now())
	end := s.since.Add(e.cfg.ShutdownTimeout)
	s.drainBy = end.Add(-min(closeTimeout, e.cfg.ShutdownTimeout/4))
	s.timer = time.AfterFunc(time.Until(end)-e.cfg.gracePeriod(), s.abandon)
	time.AfterFunc(time.Until(s.drainBy), e.box.nudge)
	e.log.Debug("stopping", "reason", err)
	s.onBegin()
}

// halt stops the pipeline because it cannot safely continue.
func (e *env) halt(err error) {
	e.log.Error("halting", "error", err)
	e.stop(err)
}

// reportGivenUp raises an alarm, and fails a stop that is under way: nobody would see the alarm's counter.
func (e *env) reportGivenUp(records int64) {
	e.alarm(fmt.Sprintf("%v: %d may be lost", errGivenUp, records))
	if e.leaving() {
		e.shutdown.loss = errGivenUp
	}
}

// drained reports whether a stop has nothing more to wait for, or no more time.
func (p *Pipeline) drained() bool {
	if !p.stopping() {
		return false
	}
	if !time.Now().Before(p.shutdown.drainBy) {
		if !p.out.empty() || p.commits.busy && !p.pacesCommits() {
			p.stop(p.timeoutError())
		}
		return true
	}
	return p.out.drained() && (!p.commits.busy && p.doneCommitting() || p.commitIsDispensable())
}

func (p *Pipeline) timeoutError() error {
	const unfinished = "%w before everything in flight was durable; "
	switch {
	case p.out.empty():
		return fmt.Errorf("%w before the source had answered a commit; the records are durable, and may be read again", ErrShutdownTimeout)
	case p.cfg.deliversOnce():
		return fmt.Errorf(unfinished+"the source cannot send records again, so anything that the sink has not stored is lost", ErrShutdownTimeout)
	}
	return fmt.Errorf(unfinished+"it will be read again", ErrShutdownTimeout)
}

// commitPatience is how long a stop lets a position wait for its commit, if the sink keeps it anyway.
const commitPatience = 5 * time.Second

func (p *Pipeline) commitIsDispensable() bool {
	since := p.commits.since
	return p.pacesCommits() && !since.IsZero() && time.Since(since) >= commitPatience
}

// doneCommitting reports whether a stop has committed all it can. The next start
// learns the rest from the sink's coverage.
func (p *Pipeline) doneCommitting() bool {
	return !p.in.current().isOpen() || p.halting() && p.commits.fails > 0 || p.assigned.allCommitted()
}
