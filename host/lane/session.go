package lane

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// session is one life of the sink's stream.
type session struct {
	*sinksession.Session
	sent map[uint64]*piece // by seq
	seq  uint64
	// single: nothing is sent beside the newest batch.
	single bool
	// Of what was sent: up to which seq a Flush has asked for receipts, the
	// bytes after it, and when the first of them was sent.
	flushed uint64
	pending int64
	oldest  time.Time
	written written // of a sink with DurableFlush
	took    bool    // the sink has something of it for good
}

var backoff = sinksession.Backoff{Max: 30 * time.Second}

// Run delivers until ctx ends. Call it once.
func (l *Lane) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer l.discard()
	defer wg.Wait()
	wg.Go(func() { l.record(ctx) })
	if l.cfg.Follows {
		return
	}
	loop := sinksession.Loop{Backoff: backoff, OnRetry: l.retryIn}
	loop.KeepOpen(ctx, func(id uint64) error { return l.live(ctx, id) })
}

// retryIn announces the next session. A kill is logged by the plugin's supervisor.
func (l *Lane) retryIn(err error, d time.Duration) {
	l.mu.Lock()
	l.stat.Retry = time.Now().Add(d)
	l.mu.Unlock()
	if !errors.As(err, new(interface{ Logged() })) {
		l.log.Warn("secondary's session ended; opening a new one", "error", err, "in", d)
	}
}

// discard gives up what is left when the lane ends. The floor stays below it.
func (l *Lane) discard() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.drain, l.closed = true, true
	for p := range l.later {
		l.queue = append(l.queue, p)
	}
	for _, p := range l.queue {
		for i, r := range p.rows {
			if p.open[i] {
				l.stat.Unanswered += int64(r.To - r.From)
			}
		}
		clear(p.open)
		l.free(p)
	}
	l.queue = nil
}

// live opens a session and serves it until it fails or ctx ends.
func (l *Lane) live(ctx context.Context, id uint64) error {
	ses := &session{Session: sinksession.New(nil), sent: map[uint64]*piece{}}
	w, err := l.cfg.Sink.Open(ctx, sdk.Session{
		ID: id, Role: sdk.RoleSecondary, Pipeline: l.cfg.Pipeline, Owner: l.cfg.Owner, Limits: l.cfg.Limits,
		Report: func(r sdk.Receipt) { l.receipt(ses, r) }, Fail: ses.Fail,
		Flushed: func(seq uint64) { l.flushed(ses, seq) },
	})
	if err != nil {
		l.ended(nil, err)
		return err
	}
	l.mu.Lock()
	l.ses = ses
	l.settled()
	l.mu.Unlock()
	err = ses.Serve(ctx, func(error) { l.closeWriter(ctx, w) },
		func(ctx context.Context) { l.write(ctx, ses, w) },
		func(ctx context.Context) { l.flush(ctx, ses, w) },
		l.check)
	l.ended(ses, err)
	return err
}

// check has the sink asked what it holds, beside what is written: nobody waits
// for it.
func (l *Lane) check(ctx context.Context) {
	if l.cfg.Check == nil {
		return
	}
	for fails := 0; ; {
		err := l.Settle(ctx)
		if err == nil {
			err = l.cfg.Check(ctx)
		}
		wait := l.cfg.CheckEvery
		switch {
		case err == nil:
			fails = 0
		case ctx.Err() == nil:
			fails++
			wait = backoff.Delay(fails)
			l.log.Warn("the secondary was not asked what it holds; trying again", "error", err, "in", wait)
		}
		if !sinksession.Pause(ctx, wait) {
			return
		}
	}
}

// closeWriter ends a session in good order if the lane ends, else aborts it.
func (l *Lane) closeWriter(ctx context.Context, w sdk.Writer) {
	abort := ctx.Err() == nil
	if err := sinksession.Close(grace.Detach(ctx), w, abort); err != nil {
		l.log.Debug("closing a secondary", "error", err)
	}
}

// ended puts what was not answered back, in its old order.
func (l *Lane) ended(ses *session, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stat.Err = err
	if l.stat.Failing.IsZero() || ses != nil && l.worked(ses) {
		l.stat.Failing = time.Now()
	}
	l.stat.Restarts++
	l.ses = nil
	wake(l.wakeDrain)
	if ses == nil {
		return
	}
	back := slices.SortedFunc(maps.Values(ses.sent), func(a, b *piece) int { return int(int64(a.id) - int64(b.id)) })
	ses.sent = nil
	l.suspect(ses, back)
	l.unflushed(ses)
	l.queue = append(back, l.queue...)
	l.dropQueued()
}

// worked reports whether writes did in ses, or there was none to be made. l.mu is
// held.
func (l *Lane) worked(ses *session) bool {
	return ses.took || l.bytes == 0 && len(ses.written) == 0
}

// dropQueued takes what is of runs that were dropped out of the queue. l.mu
// is held.
func (l *Lane) dropQueued() {
	l.queue = slices.DeleteFunc(l.queue, func(p *piece) bool {
		for i, sp := range p.batch.Spans {
			if p.stale[i] || l.stream(sp.Stream).dropped {
				p.open[i] = false
			}
		}
		return l.free(p)
	})
}

func (l *Lane) write(ctx context.Context, ses *session, w sdk.Writer) {
	ses.WriteAll(ctx, l.wakeWriter, func() *sdk.Batch { return l.pop(ses) }, func(b *sdk.Batch) error {
		faultpoint.Hit("secondary-write")
		return w.Write(ctx, b)
	})
}

// pop makes a batch of what is open of the first piece.
func (l *Lane) pop(ses *session) *sdk.Batch {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 || ses.sent == nil || ses.written.full() || l.waits(ses) {
		return nil
	}
	p := l.queue[0]
	l.queue[0] = nil
	l.queue = l.queue[1:]
	ses.seq++
	ses.sent[ses.seq] = p
	ses.single = p.id <= l.singly
	p.sent = true
	p.asked = slices.Clone(p.open)
	if coverAtSend {
		for _, s := range p.batch.Spans {
			st := l.stream(s.Stream)
			st.held = append(st.held, coverage.Interval{From: s.From, Next: s.Next})
		}
		wake(l.wakeRecorder)
	}
	p.at = time.Now()
	if ses.pending == 0 {
		ses.oldest = p.at
	}
	ses.pending += p.weight
	wake(l.wakeFlusher)
	b := p.compose(ses.seq)
	l.cfg.Sent(b)
	return b
}

// compose makes the batch to send; its payload is never rewritten.
func (p *piece) compose(seq uint64) *sdk.Batch {
	b := &sdk.Batch{Seq: seq, Frame: p.batch.Frame, IDs: p.batch.IDs, Rows: []sdk.RowRange{}}
	for i, s := range p.batch.Spans {
		if !p.open[i] {
			continue
		}
		b.Spans = append(b.Spans, s)
		if r := p.rows[i]; r.From < r.To {
			b.Rows = append(b.Rows, r)
		}
	}
	return b
}

// flush asks for receipts when a sink that acknowledges at close would
// otherwise wait for data that has no room in the buffer.
func (l *Lane) flush(ctx context.Context, ses *session, w sdk.Writer) {
	f, ok := w.(sdk.Flusher)
	if !ok {
		return // each batch is answered by itself
	}
	tick := time.NewTicker(max(l.cfg.MaxAckDelay/10, 10*time.Millisecond))
	defer tick.Stop()
	for {
		select {
		case <-l.wakeFlusher:
		case <-tick.C:
		case <-ses.Failed():
			return
		case <-ctx.Done():
			return
		}
		seq := l.flushDue(ses)
		if seq == 0 {
			continue
		}
		if err := f.Flush(ctx, seq); err != nil {
			ses.Fail(err)
			return
		}
	}
}

// flushDue returns the seq to flush to, or 0.
func (l *Lane) flushDue(ses *session) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if ses.flushed == ses.seq || len(ses.sent) == 0 && len(ses.written) == 0 {
		return 0
	}
	if ses.pending <= l.cfg.Buffer/2 && !l.overdue(ses) && !(l.drain && len(l.queue) == 0) && !ses.written.full() && !l.waits(ses) {
		return 0
	}
	ses.flushed, ses.pending = ses.seq, 0
	return ses.seq
}
