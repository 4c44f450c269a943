package typed

import (
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// RecordError is a refused record. It ends the session of a gating sink that keeps
// none.
type RecordError struct {
	Stream   sdk.Stream
	Position int64
	Why      string
}

func (e *RecordError) Error() string {
	return fmt.Sprintf("position %d of %s: %s", e.Position, e.Stream, e.Why)
}

func newRecordError(v frame.View, r sdk.Refusal) *RecordError {
	reason := string(r.Reason)
	if r.Rule != "" {
		reason += ", " + r.Rule
	}
	return &RecordError{streamOf(v, r.Row), v.Position(r.Row), fmt.Sprintf("contract %q refuses it (%s): %s", r.Contract, reason, r.Detail)}
}

// ShareError ends the session of a gating sink for which too many records are refused.
type ShareError struct{ text string }

func (e *ShareError) Error() string { return e.text }

func (t *Tables) tooMany(r ratio, more string) *ShareError {
	return &ShareError{fmt.Sprintf("%d of the last %d records for sink %q are refused, more than max_refused_percent = %g%s", r.refused, r.all, t.cfg.Name, t.share.limit, more)}
}

// tooManyBefore has no example at hand.
func (t *Tables) tooManyBefore(r ratio) *ShareError {
	return t.tooMany(r, "; "+t.totals.whereToLook+" says why")
}

// CheckShare is for the end of a run. What a table itself refuses is known only after
// the write, and the last ones have no next write that would halt.
func (t *Tables) CheckShare() error {
	if t == nil || !t.share.recent().above(t.share.limit) {
		return nil
	}
	return t.tooManyBefore(t.share.recent())
}

// vet says why a part must not be sent.
func (w *writer) vet(v frame.View, p *part) error {
	homeless := len(p.typed.Refused) > 0 && !w.tables.cfg.Caps.KeepsRefused && w.use.Hold == nil
	switch {
	case w.use.Path == Gating && homeless:
		return newRecordError(v, p.typed.Refused[0])
	case w.use.Path == Gating:
		return w.checkShare(v, p)
	case homeless:
		w.setAside(v, p)
	}
	return nil
}

// checkShare judges before the write, so that the records stay at the source and a
// restart meets them again.
func (w *writer) checkShare(v frame.View, p *part) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.tables.share.recent().plus(w.load).plus(p.load())
	if !r.above(w.tables.share.limit) {
		return nil
	}
	if len(p.typed.Refused) == 0 {
		return w.tables.tooManyBefore(r)
	}
	return w.tables.tooMany(r, ", such as "+newRecordError(v, p.typed.Refused[0]).Error())
}

// setAside leaves the refused records out of a part and answers them as rejected: a
// secondary that cannot keep them leaves them to raw.
func (w *writer) setAside(v frame.View, p *part) {
	w.mu.Lock()
	defer w.mu.Unlock()
	pieces := p.pieces
	for _, r := range p.typed.Refused {
		for !pieces[0].holds(v, r.Row) {
			pieces = pieces[1:]
		}
		e := newRecordError(v, r)
		pieces[0].of.merge(sdk.Outcome{Kind: sdk.Rejected, Reason: e.Error(), Rejected: []sdk.RejectedRow{{Position: e.Position, Reason: e.Why}}})
		before, _ := splitRows(pieces[0].rows, r.Row)
		_, after := splitRows(pieces[0].rows, r.Row+1)
		pieces[0].rows = append(before, after...)
	}
	p.typed.Refused = nil
}
