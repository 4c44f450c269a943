package sink

import (
	"context"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

const (
	// tries is how many transactions may fail in a row before spans go back to
	// the host.
	tries = 6
	// stageAfter is how many transactions go through the temporary table after
	// one that met rows which were there.
	stageAfter = 8
)

// write writes jobs in one transaction, and answers them. An error ends the
// session: what became of the transaction is then found out by the next one,
// which ends this one's backends and reads the coverage. Only tooMany and givenUp do not.
func (l *lane) write(ctx context.Context, jobs []*sinkkit.Job) error {
	l.pause(ctx)
	defer l.cfg.dial.Watch(ctx, l.db.conn)()
	staged := l.staged > 0 || l.db.table.RowSecurity
	for {
		var err error
		if jobs, err = l.claim(ctx, jobs); err != nil || len(jobs) == 0 {
			return err
		}
		t, lost := l.build(jobs)
		if len(lost) > 0 {
			if jobs = l.answerFenced(jobs, lost); len(jobs) == 0 {
				return nil
			}
			continue
		}
		if err = l.attempt(ctx, t, staged); err == nil {
			l.committed(t, staged)
			return nil
		}
		again, err := l.judge(ctx, t, err)
		if err != nil {
			return err
		}
		if l.failures++; again.divided {
			return tooMany{t.jobs, again.code}
		} else if l.failures >= tries && (staged || !again.staged) {
			return &givenUp{t.jobs, again.reason}
		}
		staged = staged || again.staged
		l.pause(ctx)
	}
}

// attempt is one transaction. With an error it is still open.
func (l *lane) attempt(ctx context.Context, t *tx, staged bool) error {
	faultpoint.Hit("write")
	switch {
	case len(t.rows) == 0:
		if err := l.out.Begin(ctx); err != nil {
			return err
		}
	case staged:
		refused, err := l.out.Stage(ctx, t.rows)
		if err == nil && len(refused) > 0 {
			err = l.db.table.CheckColumns(ctx, l.db.conn)
		}
		if err != nil {
			return err
		}
		for _, r := range refused {
			t.refuse(l.states, r)
		}
	default:
		if err := l.out.Copy(ctx, t.rows); err != nil {
			return err
		}
	}
	if answersEarly {
		l.answer(t, sdk.Durable, "")
	}
	faultpoint.Hit("copied")
	return l.db.store.Commit(ctx, l.db.conn, t.list())
}

func (l *lane) noteCommit(t *tx) {
	faultpoint.Hit("committed")
	l.failures = 0
	l.trouble.Done()
	for _, c := range t.changes {
		c.Apply()
	}
}

// committed notes what is held and answers.
func (l *lane) committed(t *tx, staged bool) {
	l.noteCommit(t)
	if staged && l.staged > 0 {
		l.staged--
	}
	if !answersEarly {
		l.answer(t, sdk.Durable, "")
	}
}
