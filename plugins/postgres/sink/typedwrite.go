package sink

import (
	"context"
	"errors"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/typedtable"
	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// aloneAfter is how many transactions run alone after a deadlock. Streams that
// have shared keys once will do so again, and each deadlock costs a second.
const aloneAfter = 256

// typedLane is a lane that writes typed tables.
type typedLane struct {
	*lane
	careful bool // for the jobs at hand
	alone   int  // transactions to go
}

// write is lane.write for typed tables.
func (l *typedLane) write(ctx context.Context, jobs []*sinkkit.Job) (err error) {
	defer l.cfg.dial.Watch(ctx, l.db.conn)()
	for l.careful = false; len(jobs) > 0 && err == nil; {
		l.pause(ctx)
		if jobs, err = l.claim(ctx, jobs); len(jobs) > 0 {
			jobs, err = l.try(ctx, jobs)
		}
	}
	return err
}

// try makes one attempt, and returns the jobs that it has not answered.
func (l *typedLane) try(ctx context.Context, jobs []*sinkkit.Job) ([]*sinkkit.Job, error) {
	t, err := l.plan(ctx, jobs)
	if err != nil {
		return nil, err
	} else if len(t.lost) > 0 {
		return l.answerFenced(jobs, t.lost), nil
	}
	if err := l.attempt(ctx, t); err != nil {
		return l.failed(ctx, t, err)
	}
	l.noteCommit(&t.tx)
	l.alone = max(l.alone-1, 0)
	if !answersEarly {
		l.answerWritten(t)
	}
	return nil, nil
}

func (l *typedLane) attempt(ctx context.Context, t *typedTx) (err error) {
	faultpoint.Hit("write")
	if t.kept, err = l.db.typed.Write(ctx, t.pieces, typedtable.Way{Careful: l.careful, Alone: l.alone > 0}); err != nil {
		return err
	}
	if answersEarly {
		l.answerWritten(t)
	}
	faultpoint.Hit("copied")
	return l.db.store.Commit(ctx, l.db.conn, t.list())
}

func (l *typedLane) answerWritten(t *typedTx) {
	faultpoint.Hit("receipt")
	l.w.Answer(t.jobs, t.outcome)
}

// failed rolls back, and returns the jobs for the next attempt.
func (l *typedLane) failed(ctx context.Context, t *typedTx, cause error) ([]*sinkkit.Job, error) {
	needsWhole, refuses := errors.Is(cause, typedtable.ErrNeedsWhole), typedtable.Refuses(cause)
	if sdk.KindOf(cause) == sdk.KindFatal || verdict.Of(cause) == verdict.Lost && !needsWhole && !refuses && !outdated(cause) {
		return nil, cause
	}
	if err := l.rollback(ctx, &t.tx); err != nil {
		return nil, errors.Join(cause, err)
	}
	switch {
	case needsWhole:
		return l.askForWhole(t.jobs, cause.Error()), nil
	case refuses && !l.careful:
		l.careful = true
		return t.jobs, nil
	}
	return l.backOff(t, cause)
}

// outdated reports that the attempt rested on something that has to be read again.
func outdated(err error) bool {
	return errors.Is(err, pgstore.ErrFenced) || errors.Is(err, pgstore.ErrMoved) || errors.Is(err, typedtable.ErrAltered)
}

func (l *typedLane) askForWhole(jobs []*sinkkit.Job, reason string) (whole []*sinkkit.Job) {
	var others tx
	for _, j := range jobs {
		if j.Batch.Typed.Whole {
			whole = append(whole, j)
		} else {
			others.jobs = append(others.jobs, j)
		}
	}
	l.answer(&others, sdk.Retryable, reason)
	return whole
}

// backOff deals with a failure that is no row's fault.
func (l *typedLane) backOff(t *typedTx, cause error) ([]*sinkkit.Job, error) {
	if errors.Is(cause, typedtable.ErrAltered) || verdict.NeedsPerson(cause) || typedtable.Refuses(cause) {
		l.db.typed.Forget()
	}
	if verdict.Of(cause) == verdict.Deadlock {
		l.alone = aloneAfter
		l.logDeadlock(cause)
	} else if !outdated(cause) {
		if err := l.trouble.Wait(advise(cause)); sdk.KindOf(err) == sdk.KindFatal {
			return nil, err
		}
	}
	switch l.failures++; {
	case divisible(t.jobs, cause):
		return nil, tooMany{t.jobs, verdict.Code(cause)}
	case l.failures >= tries:
		return nil, &givenUp{t.jobs, whyGivenUp(cause)}
	}
	return t.jobs, nil
}
