package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// search finds the records that the secondary's process dies of, in a window in
// which a session has ended. What is left of it is sent in groups of records, each
// answered before the next one begins. The group that a session ends with is sent
// again in a sixteenth of it, until that is one record: a suspect. Behind it each
// group that is answered doubles the next.
//
// A suspect is sent alone, in a session of its own, in turns with groups of the
// others. What it does is evidence only between two answers of the others (see health):
// sessions end of a full disk too, and then every record looks deadly.
type search struct {
	most   int   // records of a group; 0: no session has ended yet
	sent   int   // records of the group that is open
	last   int64 // the newest of them
	behind int64 // the newest record of the group that a session ended with

	// Under this claim of the window: what was settled; the records that ended a
	// session alone; and those of them where the sink reported an error of its own.
	done, tried, failed coverage.Set
	// later is what has ended a session alone under any claim: the others come first.
	later    coverage.Set
	suspect  coverage.Interval // one record; empty: there is none
	evidence int
	groups   int       // to be sent before the suspect's next turn; 0: there is none
	rest     time.Time // until then what is in later is sent only after an answer
}

// evidenceNeeded is how often a suspect must have ended a session between two answers
// before it is set aside. Of a process that dies of every tenth write by chance, one
// record in a hundred thousand would be blamed for it.
const evidenceNeeded = 5

// manyEnds is how many sessions in a row may end, with nothing taken between, before a
// window is left for later. To find a record among 500,000 takes six.
const manyEnds = 8

var (
	errDeadly = errors.New("the secondary's process dies of a record, or takes nothing at all: nothing else is left to tell")
	errEnds   = errors.New("the secondary's sessions end, whatever it is sent")
	errLate   = errors.New("a session has ended, and the window's time is over")
	errTurn   = errors.New("it is the suspect's turn")
)

// deliver writes what is missing of a window, and goes on where a session with the
// secondary ends: see search. It returns what was set aside.
func (r *Worker) deliver(ctx context.Context, w *sdk.RecoveryWindow, todo []coverage.Interval) (refused []coverage.Interval, err error) {
	f := r.searches[w.ID]
	if f == nil {
		f = &search{}
	}
	f.begin(w)
	deadline := time.Now().Add(r.cfg.WindowDuration)
	var why error // the last session has ended
	for {
		if f.evidence >= evidenceNeeded {
			if err := r.convict(ctx, w, f); err != nil {
				return refused, err
			}
			refused = append(refused, f.suspect)
		}
		part, alone := f.next(todo, r.health.ended == 0)
		switch {
		case len(part) == 0 && !f.suspect.Empty():
			return refused, f.undecided(w)
		case len(part) == 0 && len(f.failed.Held()) > 0:
			return refused, why
		case len(part) == 0:
			delete(r.searches, w.ID)
			return refused, nil
		case alone && f.evidence%2 == 0: // not always: a process may die of its second session
			r.Close(ctx) // what was sent is answered
		}
		d := r.newDelivery(w, f, deadline)
		err := r.carryOut(ctx, d, part)
		refused = append(refused, d.refused...)
		switch {
		case err == nil:
			for _, i := range part {
				f.done.AddHeld(i)
			}
		case errors.Is(err, errTurn):
		case !d.died(ctx, err):
			return refused, err
		default:
			why = d.ses.whyOver(ctx)
			r.Close(ctx)
			r.searches[w.ID] = f
			r.learnFrom(d, alone, crashed(why))
			if err := r.goOn(ctx, f, todo, deadline); err != nil {
				return refused, errors.Join(err, why)
			}
		}
	}
}

// goOn pauses after the end of a session. An error: that is enough for this claim.
func (r *Worker) goOn(ctx context.Context, f *search, todo []coverage.Interval, deadline time.Time) error {
	switch {
	case !f.suspect.Empty() && f.nothingElse(todo):
		r.watchOthers(ctx)
	case r.health.ended > manyEnds:
		return errEnds
	case time.Now().After(deadline): // not errOutOfTime: the window would be claimed again at once
		return errLate
	}
	if !sinksession.Pause(ctx, backoff.Delay(min(r.health.ended, 4))) { // the pause before a process is started again grows by itself
		return context.Cause(ctx)
	}
	return nil
}

// begin prepares the search for another claim of its window.
func (f *search) begin(w *sdk.RecoveryWindow) {
	f.done, f.tried, f.failed = coverage.Set{}, coverage.Set{}, coverage.Set{}
	if w.RetrySetAside { // somebody asks for it
		f.rest = time.Time{}
	}
}

// undecided ends a claim in which nothing could tell more of the suspect.
func (f *search) undecided(w *sdk.RecoveryWindow) error {
	if !f.resting() {
		f.rest = time.Now().Add(CheckEvery)
	}
	return fmt.Errorf("the record at %d of %s: %w", f.suspect.From, w.Stream, errDeadly)
}

func (f *search) resting() bool { return time.Now().Before(f.rest) }

// convict sets the suspect aside.
func (r *Worker) convict(ctx context.Context, w *sdk.RecoveryWindow, f *search) error {
	if _, err := r.session(ctx); err != nil { // once one is open, the record has landed or never will
		return fmt.Errorf("%w: %w", errAway, err)
	}
	var aside coverage.Set
	aside.AddHeld(f.suspect)
	d := &delivery{r: r, w: w, find: f}
	if err := d.cover(ctx, coverage.Set{}, aside); err != nil {
		return err
	}
	r.log.Warn("a record is set aside: the secondary's process dies of it", "stream", w.Stream.String(), "position", f.suspect.From)
	return nil
}

// next is what is to be sent now, and whether that is the suspect alone: after an
// answer, or once where nothing else is left. Nothing, and a suspect: only others can
// tell more.
func (f *search) next(todo []coverage.Interval, healthy bool) (part []coverage.Interval, alone bool) {
	left := without(without(todo, &f.done), &f.failed)
	if !f.suspect.Empty() && len(within(left, f.suspect.From, f.suspect.Next)) == 0 { // it was taken after all, or convicted
		f.suspect, f.evidence = coverage.Interval{}, 0
	}
	if f.suspect.Empty() {
		f.suspectNext(left)
	}
	if f.suspect.Empty() {
		f.groups = 0
		return left, false
	}
	f.groups = 2 - f.evidence%2 // not always one: something may end every second session
	others := f.others(left)
	if healthy || len(others) == 0 && !f.resting() && len(f.tried.HeldWithin(f.suspect)) == 0 {
		return []coverage.Interval{f.suspect}, true
	}
	return others, false
}

// others are to be sent beside the suspect: first what has never ended a session alone,
// then, once under each claim, what has.
func (f *search) others(left []coverage.Interval) []coverage.Interval {
	var one coverage.Set
	one.AddHeld(f.suspect)
	left = without(without(left, &one), &f.tried)
	if part := without(left, &f.later); len(part) > 0 || f.resting() {
		return part
	}
	return left
}

// nothingElse says whether the window has nothing but suspects left.
func (f *search) nothingElse(todo []coverage.Interval) bool {
	return len(f.others(without(without(todo, &f.done), &f.failed))) == 0
}

// among are the suspects that are within what is set aside.
func (f *search) among(aside []coverage.Interval) (out []coverage.Interval) {
	all := f.later.Clone()
	all.AddHeld(f.suspect)
	for _, i := range aside {
		out = append(out, all.HeldWithin(i)...)
	}
	return out
}

// suspectNext makes the first record that waits the suspect, while there are others to
// compare it with.
func (f *search) suspectNext(left []coverage.Interval) {
	for _, i := range left {
		if waits := f.later.HeldWithin(i); len(waits) > 0 {
			f.suspect, f.evidence = coverage.Interval{From: waits[0].From, Next: waits[0].From + 1}, 0
			return
		}
	}
}

func without(in []coverage.Interval, not *coverage.Set) (out []coverage.Interval) {
	for _, i := range in {
		out = append(out, not.Missing(i)...)
	}
	return out
}

// died says whether a delivery failed because its session has ended by itself.
func (d *delivery) died(ctx context.Context, err error) bool {
	return d.ses != nil && d.ses.dead() && ctx.Err() == nil && sdk.KindOf(err) == sdk.KindRetryable
}

// crashed says whether a session ended because the sink's process did. What a sink
// reports itself, like a full disk, says nothing of a record: one that it cannot take it
// must reject.
func crashed(err error) bool {
	e, ok := errors.AsType[*sdk.Error](err)
	return ok && e.Scope == sdk.ScopePlugin
}

// learnFrom draws the lesson from the end of d's session, in which the suspect was
// alone, or not.
func (r *Worker) learnFrom(d *delivery, alone, crashed bool) {
	f := d.find
	rows, at := d.unanswered()
	one := coverage.Interval{From: at, Next: at + 1}
	if rows == 1 {
		f.tried.AddHeld(one)
	}
	if alone && rows == 1 && crashed {
		r.health.end(f)
		return
	}
	r.health.end(nil)
	f.evidence = 0 // something else ends sessions, too
	switch {
	case rows > 1:
		f.most, f.behind = max(rows/16, 1), f.last
	case rows == 1 && crashed && f.suspect.Empty():
		f.most, f.behind, f.suspect = 1, at, one
	case rows == 1:
		f.most, f.behind = 1, at
		f.later.AddHeld(one)
		if !crashed {
			f.failed.AddHeld(one)
		}
	}
}

// forget drops the searches whose windows are gone: another host has completed them.
func (r *Worker) forget(known []Known) {
	there := map[uint64]bool{}
	for _, k := range known {
		for _, w := range k.Windows {
			there[w.ID] = true
		}
	}
	maps.DeleteFunc(r.searches, func(id uint64, _ *search) bool { return !there[id] })
}

// group makes sure that the group that is open has room for the records of s.
func (d *delivery) group(ctx context.Context, s *sent) error {
	f, rows := d.find, s.rows()
	if f.most > 0 && f.sent > 0 && f.sent+rows > f.most {
		if err := d.endGroup(ctx); err != nil {
			return err
		}
		if f.groups--; f.groups == 0 {
			return errTurn
		}
	}
	if f.sent += rows; rows > 0 {
		f.last = s.batch.Frame.Position(s.batch.Rows[0].To - 1)
	}
	return nil
}

// endGroup waits until everything that was sent is answered, and records it.
func (d *delivery) endGroup(ctx context.Context) error {
	left, err := d.settle(ctx)
	if err == nil && left > 0 {
		err = errRefused
	}
	if err != nil {
		return err
	}
	d.find.sent = 0
	d.find.most = d.find.after(d.find.most, d.find.last)
	return d.record(ctx)
}

// unanswered counts the records that the session has left without an answer, or, if
// answers promise nothing, that were not flushed, and says where the last of them is.
func (d *delivery) unanswered() (rows int, at int64) {
	if d.ses.flushes {
		return d.find.sent, d.find.last
	}
	d.ses.mu.Lock()
	defer d.ses.mu.Unlock()
	for _, s := range d.ses.open {
		if n := s.rows(); n > 0 {
			rows, at = rows+n, s.batch.Frame.Position(s.batch.Rows[0].From)
		}
	}
	return rows, at
}

// after is how many records the group has that follows one of most, which ends at last.
func (f *search) after(most int, last int64) int {
	if last < f.behind || f.groups > 0 {
		return most
	}
	return min(2*most, 1<<30)
}
