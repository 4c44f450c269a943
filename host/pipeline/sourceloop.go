package pipeline

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

// runSource keeps reopening the source until ctx ends. end bounds the final close.
func (p *Pipeline) runSource(ctx, end context.Context) {
	for fails := 0; ctx.Err() == nil; {
		src := newSource(ctx)
		began := time.Now()
		err := p.serveSource(ctx, end, src)
		src.cancel()
		if ctx.Err() != nil {
			return
		}
		if time.Since(began) > healthyAfter {
			fails = 0
		}
		fails++
		retry := time.Now().Add(backoff(fails))
		p.box.post(func() { p.onSourceFailed(src, err, retry) })
		if !pause(ctx, backoff(fails)) {
			return
		}
	}
}

// serveSource opens src and returns when it has failed or must stop.
func (p *Pipeline) serveSource(ctx, end context.Context, src *source) error {
	p.box.post(func() { p.onSourceOpening(src) })
	reader, err := p.cfg.Source.Open(ctx, &events{p: p, src: src})
	if err != nil {
		return err
	}
	src.reader = reader
	close(src.opened)
	p.box.nudge() // a grant may be due
	select {
	case <-src.failed:
		err = src.err
	case <-ctx.Done():
		err = ctx.Err()
	}
	closing, cancel := context.WithTimeout(end, closeTimeout)
	defer cancel()
	if cerr := reader.Close(closing); cerr != nil && ctx.Err() != nil {
		p.log.Debug("closing the source", "error", cerr)
	}
	return err
}

func (p *Pipeline) onSourceOpening(src *source) {
	p.in.attach(src)
	p.health.budget.ForgetCredit()
}

// onSourceFailed drops everything that the source was assigned.
func (p *Pipeline) onSourceFailed(src *source, err error, retryAt time.Time) {
	if !p.in.detach(src, err, retryAt) {
		return
	}
	p.health.budget.ForgetCredit()
	p.commits.sourceGone()
	p.assigned.dropAll()
	if sdk.KindOf(err) == sdk.KindFatal {
		p.halt(err)
	} else if !p.stopping() && !alreadyLogged(err) {
		p.log.Warn("source failed; opening it again", "error", err)
	}
}
