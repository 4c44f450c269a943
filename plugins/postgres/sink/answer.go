package sink

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// answer answers every span of a transaction alike, but for rows that were
// refused.
func (l *lane) answer(t *tx, kind sdk.OutcomeKind, reason string) {
	faultpoint.Hit("receipt")
	l.w.Answer(t.jobs, func(p *sinkkit.Part) sdk.Outcome {
		o := p.Outcome(kind, reason)
		if kind == sdk.Durable {
			reject(&o, t.refused[l.states[claimOf(p)]])
		}
		return o
	})
}

// giveBack answers the jobs that err gives up. Any other error stays one.
func (l *lane) giveBack(err error) error {
	if g, ok := errors.AsType[*givenUp](err); ok {
		l.answer(&tx{jobs: g.jobs}, sdk.Retryable, g.reason)
		return nil
	}
	return err
}

// reject names the rows of a span that were refused.
func reject(o *sdk.Outcome, refused []sdk.RejectedRow) {
	for _, r := range refused {
		if r.Position >= o.From && r.Position < o.Next {
			o.Rejected = append(o.Rejected, r)
		}
	}
	if len(o.Rejected) > 0 {
		slices.SortFunc(o.Rejected, func(a, b sdk.RejectedRow) int { return int(a.Position - b.Position) })
		o.Kind, o.Reason = sdk.Rejected, o.Rejected[0].Reason
	}
}

// answerFenced answers the jobs that have a stale claim, whole, and returns the
// others.
func (l *lane) answerFenced(jobs []*sinkkit.Job, fenced map[pgstore.Claim]string) []*sinkkit.Job {
	return l.w.AnswerFenced(jobs, func(p *sinkkit.Part) string { return fenced[claimOf(p)] })
}
