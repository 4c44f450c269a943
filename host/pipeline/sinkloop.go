package pipeline

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

// runSink keeps a session with the gating sink open until ctx ends or the pipeline
// stops. end bounds the final close.
func (p *Pipeline) runSink(ctx, end context.Context) {
	var current *session
	loop := sinksession.Loop{Backoff: p.cfg.sinkBackoff(), Stop: p.stopSink, OnRetry: func(err error, delay time.Duration) {
		ses, retry := current, time.Now().Add(delay)
		p.box.post(func() { p.onSessionFailed(ses, err, retry) })
	}}
	loop.KeepOpen(ctx, func(id uint64) (bool, error) {
		current = newSession(id, p.stopSink, p.health.budget.charge, p.box.nudge)
		err := p.serveSession(ctx, end, current)
		return current.durables.Load() > 0, err
	})
}

// serveSession opens a session and serves it until it fails or is stopped.
func (p *Pipeline) serveSession(ctx, end context.Context, ses *session) error {
	w, err := p.cfg.Gate().Open(ctx, sdk.Session{
		ID: ses.id, Role: sdk.RoleGating, Pipeline: p.cfg.Name, Owner: p.cfg.Owner, Limits: p.cfg.Limits, Granularity: p.cfg.sinkGranularity(),
		Report:  func(r sdk.Receipt) { ses.noteReceipt(r); p.box.post(func() { p.onReceipt(ses, r) }) },
		Flushed: func(uint64) {}, // a sink that gates is durable
		Fail:    ses.Fail,
	})
	if err != nil {
		return err
	}
	if err := p.verifyCoverage(ctx); err != nil {
		p.closeWriter(end, w, err)
		return err
	}
	p.box.post(func() { p.onSessionOpened(ses) })
	return ses.Serve(ctx, func(cause error) { p.closeWriter(end, w, cause) },
		func(ctx context.Context) { ses.write(ctx, w) },
		func(ctx context.Context) { ses.flusher(ctx, w) },
		func(ctx context.Context) { p.checkWhileIdle(ctx, ses) })
}

// closeWriter closes a stopped session gracefully, and aborts any other.
func (p *Pipeline) closeWriter(end context.Context, w sdk.Writer, why error) {
	switch err := sinksession.Close(end, w, why != sinksession.ErrStopped); {
	case err == nil || why != sinksession.ErrStopped:
	case errors.Is(err, context.DeadlineExceeded):
		p.log.Warn("the sink did not close in time; what it has not confirmed stays uncommitted")
	default:
		p.log.Warn("closing the sink", "error", err)
	}
}

func (p *Pipeline) onSessionOpened(ses *session) {
	if p.out.empty() {
		p.health.writes.reset() // no write is coming that could show that the sink works
	}
	p.out.attach(ses)
}

// onSessionFailed handles a session that has ended or could not be opened.
func (p *Pipeline) onSessionFailed(ses *session, err error, retryAt time.Time) {
	wasOpen := p.out.detach(ses, retryAt)
	if p.stopping() && p.out.drained() || p.haltForRefusals(err) {
		return
	}
	p.out.history.restarted()
	if wasOpen && sdk.KindOf(err) == sdk.KindFenced { // routine in a group, and not the sink's fault
		p.log.Info("opening a new sink session", "because", err)
		return
	}
	p.health.writes.fail(err)
	p.out.history.failed(err, p.health.writes.failingSince)
	if sdk.KindOf(err) == sdk.KindFatal {
		p.halt(err)
	} else if !alreadyLogged(err) {
		p.log.Warn("sink session failed; opening a new one", "error", err)
	}
}
