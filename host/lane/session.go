package lane

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
)

// session is the lane's state for one session with the sink.
type session struct {
	*sinksession.Session
	sent map[uint64]*piece // by seq
	seq  uint64
	// isolating means that the latest batch must be the only one in flight.
	isolating bool
	// flushed is the seq of the last Flush, pending the bytes sent since, and oldest
	// when the first of them was sent.
	flushed     uint64
	pending     int64
	oldest      time.Time
	written     written // only with DurableFlush
	madeDurable bool    // at least one span became durable
}

var backoff = sinksession.Backoff{Max: 30 * time.Second}

// Run delivers until ctx ends. Call it once.
func (l *Lane) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer l.discard()
	defer wg.Wait()
	wg.Go(func() { l.recordLoop(ctx) })
	if l.cfg.Follows {
		return
	}
	defer time.AfterFunc(startPatience, l.StopAwaitingStart).Stop()
	loop := sinksession.Loop{Backoff: backoff, OnRetry: l.announceRetry}
	loop.KeepOpen(ctx, func(id uint64) (bool, error) { return l.serveSession(ctx, id) })
}

// announceRetry publishes when the next session opens. It does not log a kill, which
// the plugin's supervisor already has.
func (l *Lane) announceRetry(err error, d time.Duration) {
	l.mu.Lock()
	l.stat.Retry = time.Now().Add(d)
	l.mu.Unlock()
	if !errors.As(err, new(interface{ Logged() })) {
		l.log.Warn("secondary's session ended; opening a new one", "error", err, "in", d)
	}
}

// serveSession opens a session and serves it until it fails or ctx ends.
func (l *Lane) serveSession(ctx context.Context, id uint64) (wrote bool, _ error) {
	ses := &session{Session: sinksession.New(nil), sent: map[uint64]*piece{}}
	w, err := l.cfg.Sink.Open(ctx, sdk.Session{
		ID: id, Role: sdk.RoleSecondary, Pipeline: l.cfg.Pipeline, Owner: l.cfg.Owner, Limits: l.cfg.Limits,
		Report: func(r sdk.Receipt) { l.handleReceipt(ses, r) }, Fail: ses.Fail,
		Flushed: func(seq uint64) { l.handleFlushed(ses, seq) },
	})
	if err != nil {
		l.sessionEnded(nil, err)
		return false, err
	}
	l.mu.Lock()
	l.ses = ses
	l.giveUpCulprits()
	l.mu.Unlock()
	err = ses.Serve(ctx, func(error) { l.closeWriter(ctx, w) },
		func(ctx context.Context) { l.writeLoop(ctx, ses, w) },
		func(ctx context.Context) { l.flushLoop(ctx, ses, w) },
		l.checkLoop)
	l.sessionEnded(ses, err)
	return ses.madeDurable, err
}

// closeWriter closes w gracefully if the lane is ending, and aborts it otherwise.
func (l *Lane) closeWriter(ctx context.Context, w sdk.Writer) {
	abort := ctx.Err() == nil
	if err := sinksession.Close(grace.Detach(ctx), w, abort); err != nil {
		l.log.Debug("closing a secondary", "error", err)
	}
}

// sessionEnded requeues the unanswered pieces in their original order.
func (l *Lane) sessionEnded(ses *session, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stat.Err, l.stat.Closed = err, ses != nil && errors.Is(err, context.Canceled) && l.draining
	if l.stat.Failing.IsZero() || ses != nil && l.wasHealthy(ses) {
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
	l.noteSuspect(ses, back)
	l.shedUnflushed(ses)
	l.queue = append(back, l.queue...)
	l.dropQueued()
}

// wasHealthy reports whether ses made something durable or had nothing to write.
// l.mu must be held.
func (l *Lane) wasHealthy(ses *session) bool {
	return ses.madeDurable || l.bytes == 0 && len(ses.written) == 0
}
