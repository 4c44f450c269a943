package trail

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

// Link sends one batch at a time to a trail's sink, in a session that it opens when
// needed. Close it.
type Link struct {
	Sink sdk.Sink
	// Session has Pipeline, Owner and Limits.
	Session sdk.Session
	// Patience bounds the time for one batch. Zero: it is tried for ever.
	Patience time.Duration
	Logger   *slog.Logger

	writer   sdk.Writer
	seq      uint64
	outcomes chan sdk.Outcome
	ended    context.Context
	end      context.CancelCauseFunc
}

var backoff = sinksession.Backoff{Max: 30 * time.Second}

const closeTime, slowAfter = 2 * time.Second, 10 * time.Second

func (l *Link) send(ctx context.Context, b *sdk.Batch) error {
	if l.Patience > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, l.Patience)
		defer cancel()
	}
	defer time.AfterFunc(slowAfter, func() { l.Logger.Warn("refused records are still waiting for this sink") }).Stop()
	for fails := 1; ; fails++ {
		err := l.try(ctx, *b)
		if err == nil {
			return nil
		}
		if l.Close(); sdk.KindOf(err) == sdk.KindFatal || !sinksession.Pause(ctx, backoff.Delay(fails)) {
			return err
		}
		l.Logger.Warn("refused records wait for this sink; trying again", "error", err)
	}
}

func (l *Link) try(ctx context.Context, b sdk.Batch) error {
	if err := l.open(ctx); err != nil {
		return err
	}
	l.seq++
	b.Seq = l.seq
	err := l.writer.Write(ctx, &b)
	if f, ok := l.writer.(sdk.Flusher); ok && err == nil {
		err = f.Flush(ctx, b.Seq)
	}
	for left := b.Spans[0].Next - b.Spans[0].From; err == nil && left > 0; {
		var o sdk.Outcome
		o, err = l.await(ctx)
		left -= o.Next - o.From
	}
	return err
}

func (l *Link) await(ctx context.Context) (o sdk.Outcome, _ error) {
	select {
	case o = <-l.outcomes:
	case <-l.ended.Done():
		return o, context.Cause(l.ended)
	case <-ctx.Done():
		return o, context.Cause(ctx)
	}
	switch {
	case o.Kind == sdk.Rejected || len(o.Kept) > 0:
		return o, sdk.Errorf(sdk.KindFatal, "", "the trail's table refuses a row; look for constraints, triggers and size limits. %s",
			cmp.Or(o.Reason, "The cause is with that sink's refused records, in PostgreSQL in TABLE_refused"))
	case o.Kind != sdk.Durable && o.Kind != sdk.Written:
		return o, errors.New(o.Reason)
	}
	return o, nil
}

func (l *Link) open(ctx context.Context) (err error) {
	if l.writer != nil {
		return nil
	}
	life, end := context.WithCancelCause(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, func() { end(context.Cause(ctx)) })()
	l.seq, l.ended, l.end = 0, life, end
	l.outcomes = make(chan sdk.Outcome, sdk.DefaultLimits.FrameBytes/entryBytes)
	ses := l.Session
	ses.ID, ses.Role, ses.Report, ses.Flushed, ses.Fail = sinksession.RandomID(), sdk.RoleSecondary, reportTo(l.outcomes, end), func(uint64) {}, end
	if l.writer, err = l.Sink.Open(life, ses); err != nil {
		l.writer = nil
		end(err)
	}
	return err
}

func reportTo(outcomes chan<- sdk.Outcome, fail func(error)) func(sdk.Receipt) {
	return func(r sdk.Receipt) {
		for _, o := range r.Outcomes {
			select {
			case outcomes <- o:
			default:
				fail(errors.New("the sink has answered more than it was sent"))
			}
		}
	}
}

// Close ends the session, if there is one.
func (l *Link) Close() {
	if l == nil || l.writer == nil {
		return
	}
	ctx, cancel := context.WithTimeout(l.ended, closeTime)
	defer cancel()
	_ = l.writer.Close(ctx) // the receipts have said all that matters
	l.end(nil)
	l.writer = nil
}
