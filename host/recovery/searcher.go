package recovery

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// searcher wraps a worker's deliveries. When a session dies it delivers the rest
// of the window again in smaller groups, to find the records that kill the sink.
type searcher struct {
	r        *Worker
	searches map[uint64]*search // by window id
	health   health
}

func newSearcher(r *Worker) *searcher {
	return &searcher{r: r, searches: map[uint64]*search{}, health: health{failures: 1}}
}

// deliver writes todo and returns what was set aside. When a retry of the records
// in aside is inconclusive, the suspects among them stay set aside.
func (s *searcher) deliver(ctx context.Context, w *sdk.RecoveryWindow, todo, aside []coverage.Interval) ([]coverage.Interval, error) {
	refused, err := s.sendAndSearch(ctx, w, todo)
	if errors.Is(err, errInconclusive) && w.RetrySetAside {
		if suspects := s.searches[w.ID].suspectsIn(aside); len(suspects) > 0 {
			return append(refused, suspects...), nil
		}
	}
	return refused, err
}

// sendAndSearch repeats deliveries until todo is done or the search can go no
// further. It returns what was set aside.
func (s *searcher) sendAndSearch(ctx context.Context, w *sdk.RecoveryWindow, todo []coverage.Interval) (refused []coverage.Interval, err error) {
	f := s.searches[w.ID]
	if f == nil {
		f = &search{}
	}
	f.begin(w)
	deadline := time.Now().Add(s.r.cfg.WindowDuration)
	var why error // why the last session ended
	for {
		if f.evidence >= evidenceNeeded {
			if err := s.setAside(ctx, w, f); err != nil {
				return refused, err
			}
			refused = append(refused, f.suspect)
		}
		selected, alone := f.next(todo, s.health.failures == 0)
		switch {
		case len(selected) == 0 && !f.suspect.Empty():
			return refused, f.inconclusive(w)
		case len(selected) == 0 && len(f.failed.Held()) > 0:
			return refused, why
		case len(selected) == 0:
			delete(s.searches, w.ID)
			return refused, nil
		case alone && f.evidence%2 == 0: // only every other time, in case reopening is what kills it
			s.r.Close(ctx) // nothing is in flight
		}
		d, err := s.attempt(ctx, w, f, selected, deadline)
		refused = append(refused, d.legs[0].refused...)
		switch {
		case err == nil:
			for _, i := range selected {
				f.done.AddHeld(i)
			}
		case errors.Is(err, errInterrupted): // it is the suspect's turn
		case !d.sessionDied(ctx, err):
			return refused, err
		default:
			why = d.ses.awaitCause(ctx)
			s.r.Close(ctx)
			s.searches[w.ID] = f
			s.narrow(f, d, alone, crashed(why))
			if err := s.pauseOrGiveUp(ctx, f, todo, deadline); err != nil {
				return refused, errors.Join(err, why)
			}
		}
	}
}

// attempt runs one delivery in f's groups and notes what it achieved.
func (s *searcher) attempt(ctx context.Context, w *sdk.RecoveryWindow, f *search, todo []coverage.Interval, deadline time.Time) (*delivery, error) {
	d := s.r.newDelivery(deadline)
	l := d.add(w, todo)
	d.send = func(ctx context.Context, b *sdk.Batch, parts []*part) error { return f.sendInGroups(ctx, d, b, parts) }
	f.inGroup = 0
	err := d.run(ctx)
	for _, i := range l.covered.Held() {
		f.done.AddHeld(i)
	}
	if d.tookRecords {
		s.health.noteSuccess()
	}
	return d, err
}

// maxSessionFailures is how many sessions may die in a row before the window is put
// off. Finding one record among 500,000 takes six.
const maxSessionFailures = 8

// pauseOrGiveUp backs off after a session died, or returns an error to end this
// claim.
func (s *searcher) pauseOrGiveUp(ctx context.Context, f *search, todo []coverage.Interval, deadline time.Time) error {
	switch {
	case !f.suspect.Empty() && f.onlySuspectsLeft(todo):
		s.watchOthers(ctx)
	case s.health.failures > maxSessionFailures:
		return errSessionsKeepFailing
	case time.Now().After(deadline): // not errOutOfTime: the window would be claimed again at once
		return errSearchOutOfTime
	}
	if !sinksession.Pause(ctx, backoff.Delay(min(s.health.failures, 4))) { // the supervisor has its own growing backoff
		return context.Cause(ctx)
	}
	return nil
}
