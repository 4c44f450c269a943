package sink

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// lane is a connection and what it knows of the streams that it writes. One
// goroutine, run, owns it, and may lend the connection.
type lane struct {
	w    *writer
	cfg  *config
	db   *opened
	out  *rawtable.Writer
	loan *loan

	states map[pgstore.Claim]*pgstore.State
	epochs map[sdk.Stream]sdk.Epoch // of each stream's latest claim
	// staged transactions are still to go through the temporary table: where
	// rows were there already, the next ones will probably be as well.
	staged int
	// failures counts the transactions that failed since the last commit.
	failures int
	trouble  *writeTrouble
}

func newLane(w *writer, cfg *config, o *opened, t *writeTrouble) *lane {
	w.lanes.Add(1)
	w.backends.Store(fmt.Sprint(pgdial.PID(o.conn)), nil)
	return &lane{w: w, cfg: cfg, db: o, loan: newLoan(o), trouble: t, states: map[pgstore.Claim]*pgstore.State{}, epochs: map[sdk.Stream]sdk.Epoch{}}
}

func (l *lane) discard() { pgdial.Discard(l.db.conn) }

// run writes what comes until the queue is closed, ctx ends or something fails.
func (l *lane) run(ctx context.Context, q *sinkkit.Queue) error {
	defer l.discard()
	write, portions := l.writer(), &l.trouble.portions
	err := q.Drain(ctx, func(ctx context.Context, jobs []*sinkkit.Job) error {
		return l.loan.write(ctx, func() error { return l.giveBack(portions.write(ctx, jobs, write)) })
	})
	if l.loan.end(); err != nil {
		return l.whyEnded(ctx, err)
	}
	return nil
}

// writer chooses between raw and typed rows.
func (l *lane) writer() func(context.Context, []*sinkkit.Job) error {
	if l.db.typed != nil {
		return (&typedLane{lane: l}).write
	}
	l.out = l.db.table.NewWriter(l.db.conn)
	return l.write
}

func (l *lane) about(err error) error {
	return fmt.Errorf("write to %s at %s: %w", l.db.name, l.cfg.dial.TargetOf(l.db.conn), advise(err))
}

// claim makes sure that every span's stream is claimed under its epoch, and
// answers the jobs that have a stale one. Claiming a stream under a new epoch
// makes one under an older epoch unknown again, hence the loop.
func (l *lane) claim(ctx context.Context, jobs []*sinkkit.Job) ([]*sinkkit.Job, error) {
	l.limitStates()
	for {
		claims, own := l.unclaimed(jobs)
		if len(own) > 0 {
			states, err := l.db.store.Own(ctx, l.db.conn, own)
			if err != nil {
				return nil, err
			}
			for _, s := range states {
				l.states[pgstore.Claim{Stream: s.Stream}] = s
			}
		}
		if len(claims) == 0 {
			return jobs, nil
		}
		states, fenced, err := l.db.store.Claim(ctx, l.db.conn, l.w.token, claims)
		if err != nil {
			return nil, err
		}
		for c, s := range states {
			l.forget(c.Stream)
			l.states[c], l.epochs[c.Stream] = s, c.Epoch
		}
		jobs = l.answerFenced(jobs, fenced)
	}
}

// unclaimed are the claims that are still to be made. A span that does not gate
// needs none. Those are own.
func (l *lane) unclaimed(jobs []*sinkkit.Job) (claims []pgstore.Claim, own []sdk.Stream) {
	listed := map[pgstore.Claim]bool{}
	for _, j := range jobs {
		for _, p := range j.Parts {
			c := claimOf(p)
			switch {
			case l.states[c] != nil || listed[c]:
			case !p.Gates:
				own, listed[c] = append(own, c.Stream), true
			default:
				claims, listed[c] = append(claims, c), true
			}
		}
	}
	return claims, own
}

func claimOf(p *sinkkit.Part) pgstore.Claim {
	return pgstore.Claim{Stream: p.Span.Stream, Epoch: p.Span.Epoch}
}

// forget drops what is known of a stream.
func (l *lane) forget(s sdk.Stream) {
	delete(l.states, pgstore.Claim{Stream: s, Epoch: l.epochs[s]})
	delete(l.states, pgstore.Claim{Stream: s})
}

// maxStates is how many streams a session's connections together remember between transactions.
const maxStates = 8192

// limitStates forgets all streams once there are too many. Nobody tells a sink which
// have ended; the others are claimed again.
func (l *lane) limitStates() {
	if len(l.states) > maxStates/int(l.w.lanes.Load()) {
		clear(l.states)
		clear(l.epochs)
	}
}
