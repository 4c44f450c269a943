package pipeline

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/internal/grace"
)

// Pipeline moves records from one source to its sinks. It can be run only once.
type Pipeline struct {
	*env
	gate *ackgate.Gate

	in          *inbound
	assigned    *assignments
	out         *outbound
	commits     *committer
	health      *health
	secondaries *secondaries
	watchdog    watchdog
	heldShare   heldShare
	drain       sourceDrain
	nextCommit  time.Time // see commitIfDue

	// goWrite runs f off the loop, with a context that ends when nothing more is written.
	goWrite func(f func(context.Context))

	askClosing chan chan<- Status // see answerDuring

	stopSink chan struct{} // closed to end the sink's session gracefully
	sinkDone chan struct{} // closed when that session has ended
	done     chan struct{} // closed when the loop has ended
	final    Status        // what Status returns once done is closed
}

// New returns a pipeline that has not started.
func New(cfg Config) *Pipeline {
	e := newEnv(cfg)
	p := &Pipeline{
		env: e, gate: ackgate.New(),
		in: &inbound{env: e}, health: newHealth(e), secondaries: newSecondaries(e), watchdog: watchdog{env: e},
		stopSink: make(chan struct{}), sinkDone: make(chan struct{}), done: make(chan struct{}), askClosing: make(chan chan<- Status),
	}
	p.out = newOutbound(e, p.health.budget)
	p.commits = newCommitter(e, p.gate, p.onCommitted)
	p.assigned = newAssignments(e, p.gate, p.commits, p.secondaries, assignmentHooks{
		source: p.in.current, runStarted: p.onRunStarted, runsEnded: p.onRunsEnded,
	})
	p.shutdown.onBegin = p.assigned.dropUnstarted
	p.secondaries.addLanes(p.health.budget)
	p.secondaries.addWorkers()
	p.final.Observed.Measured = newMeasured()
	return p
}

// Run runs the pipeline until ctx ends, which stops it gracefully, until it has
// caught up (with UntilCaughtUp), or until it must halt with an error. There is
// no forced stop: a caller that cannot wait kills the plugins.
func (p *Pipeline) Run(ctx context.Context) error {
	defer p.watchdog.start()()
	if p.cfg.Role != RoleRecovery {
		return p.ingest(ctx)
	}
	defer close(p.done)
	if p.cfg.UntilCaughtUp {
		return p.catchUpSecondaries(ctx)
	}
	p.secondaries.recoverUntilStopped(ctx)
	p.final = p.snapshot()
	return nil
}

// ingest is Run for a host that reads the source.
func (p *Pipeline) ingest(ctx context.Context) error {
	// A graceful stop still needs the plugins, so their contexts outlive ctx. They
	// derive from end, which is cancelled when the stop runs out of time.
	end, abandon := grace.Begin(ctx, p.cfg.gracePeriod())
	reading, stopReading := context.WithCancel(end)
	writing, stopWriting := context.WithCancel(end)
	p.shutdown.abandon = abandon
	p.goWrite = func(f func(context.Context)) { p.wg.Go(func() { f(writing) }) }
	p.wg.Go(func() { p.runSource(reading, end) })
	p.wg.Go(func() { defer close(p.sinkDone); p.runSink(writing, end) })
	p.secondaries.start(writing)
	defer context.AfterFunc(ctx, p.secondaries.stopAwaitingStarts)()
	p.wg.Go(func() { p.health.watchMemory(writing) })

	p.loop(ctx)

	acknowledged := p.closeAll(ctx, end, stopReading)
	err := cmp.Or(p.shutdown.err, p.shutdown.loss)
	if err == nil && p.cfg.UntilCaughtUp {
		if err = p.catchUpSecondaries(ctx); err == nil {
			err = p.checkAfterSecondaries(ctx, acknowledged)
		}
	}
	stopWriting()
	p.wg.Wait()
	p.shutdown.timer.Stop()
	abandon()
	unanswered := p.secondaries.reportUnanswered(p.final.Secondaries)
	close(p.done)
	if err == nil && p.cfg.UntilCaughtUp && ctx.Err() == nil {
		err = errors.Join(unanswered, p.checkRefused(), p.checkVanished(ctx))
	}
	return err
}

// loop handles events until a stop has drained the pipeline.
func (p *Pipeline) loop(ctx context.Context) {
	tick := time.NewTicker(min(max(min(p.cfg.MaxAckDelay, p.cfg.ShutdownTimeout)/10, 10*time.Millisecond), time.Second))
	defer tick.Stop()
	stop := ctx.Done()
	for !p.drained() {
		select {
		case <-p.box.wake:
			p.box.serve()
		case <-tick.C:
		case <-stop:
			stop = nil
			p.requestStop()
		}
		p.advance()
	}
}

// advance does whatever has become due through the latest events or with time.
func (p *Pipeline) advance() {
	p.replaceSource()
	p.extendDrain()
	p.out.resumeIfDue()
	p.flushIfDue()
	p.assigned.finishRevokes() // before the next commit: under traffic there is no other moment without one
	p.commitIfDue()
	p.assigned.resumeAfterGaps()
	p.checkHealth()
	p.health.grantCredit(p.in.current(), p.out.hasBacklog())
	p.secondaries.throttle.update(p.assigned.progress, p.health.strained)
	p.stopIfCaughtUp()
}

func (p *Pipeline) checkHealth() {
	if now, due := p.health.checkDue(); due {
		p.health.check(now, p.out.load(), p.expectsProgress)
	}
}

// expectsProgress reports whether records should be becoming durable right now.
func (p *Pipeline) expectsProgress() bool {
	return (!p.out.empty() || p.assigned.lagging()) && !p.out.fillingFile(p.fileAge())
}
