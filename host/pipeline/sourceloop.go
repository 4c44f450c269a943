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
	if err := p.attachSource(ctx, src); err != nil {
		return err
	}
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

// attachSource makes src known to the loop before it opens, so that a stop can drain it.
// Once a stop has begun, it waits for the end instead.
func (p *Pipeline) attachSource(ctx context.Context, src *source) error {
	p.box.post(func() { p.in.next = src })
	select {
	case <-src.attached:
	case <-ctx.Done():
	}
	return ctx.Err()
}

// outlivesSource reports whether the host has the only copy of records whose source has failed.
func (p *Pipeline) outlivesSource() bool {
	return p.in.current() == nil && p.cfg.deliversOnce() && !p.out.empty()
}

// replaceSource drops what a failed source was assigned, and lets the next one open.
// Records that outlive their source are written first, since a new start would fence them.
func (p *Pipeline) replaceSource() {
	if p.in.current() != nil || p.outlivesSource() {
		return
	}
	p.assigned.dropAll()
	if p.in.next != nil && !p.leaving() {
		p.in.attachNext()
	}
}

func (p *Pipeline) onSourceFailed(src *source, err error, retryAt time.Time) {
	if !p.in.detach(src, err, retryAt) {
		return
	}
	p.health.budget.ForgetCredit()
	p.commits.sourceGone()
	p.replaceSource()
	if sdk.KindOf(err) == sdk.KindFatal {
		p.halt(err)
	} else if !p.stopping() && !alreadyLogged(err) {
		p.log.Warn("source failed; opening it again", "error", err)
	}
}
