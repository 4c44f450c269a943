package typed

import (
	"github.com/twg-io/twg/sdk"
)

// answer collects the outcomes of a span's pieces into the one that the caller gets.
type answer struct {
	seq     uint64
	outcome sdk.Outcome
	left    int64 // positions without an outcome
	runs    []run
}

func newAnswer(seq uint64, s sdk.Span) *answer {
	return &answer{seq: seq, left: s.Next - s.From, outcome: sdk.Outcome{Stream: s.Stream, Run: s.Run, From: s.From, Next: s.Next}}
}

// badness orders the kinds: a span has the worst one of its pieces.
var badness = map[sdk.OutcomeKind]int{sdk.Durable: 1, sdk.Written: 2, sdk.Rejected: 3, sdk.Retryable: 4, sdk.Fenced: 5}

func (a *answer) merge(o sdk.Outcome) {
	if badness[o.Kind] > badness[a.outcome.Kind] {
		a.outcome.Kind, a.outcome.Reason = o.Kind, o.Reason
	}
	if a.outcome.Rejected = append(a.outcome.Rejected, o.Rejected...); !taken(a.outcome) {
		a.outcome.Rejected = nil
	}
}

func taken(o sdk.Outcome) bool { return badness[o.Kind] <= badness[sdk.Rejected] }

// receipt passes on the outcomes of the spans that r completes.
func (w *writer) receipt(r sdk.Receipt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.open[r.Seq]
	var complete []*answer
	for _, o := range r.Outcomes {
		p, ok := s.take(o)
		if !ok {
			w.caller.Fail(sdk.Errorf(sdk.KindRetryable, "talk to the sink", "a receipt for [%d,%d) of %s in batch %d, which is not open there", o.From, o.Next, o.Stream, r.Seq))
			return
		}
		if p.of != nil && w.settle(p, w.tables.rejectKept(w.tables.heed(o, s.whole))) {
			complete = append(complete, p.of)
		}
	}
	w.report(complete...)
	w.forgetIfAnswered(r.Seq)
}

// take removes the piece that o answers.
func (s *sent) take(o sdk.Outcome) (piece, bool) {
	if s == nil {
		return piece{}, false
	}
	for i, p := range s.pieces {
		if p.From == o.From && p.Next == o.Next && p.Run == o.Run && p.Stream == o.Stream {
			s.pieces[i] = s.pieces[0]
			s.pieces = s.pieces[1:]
			return p, true
		}
	}
	return piece{}, false
}

func (w *writer) forgetIfAnswered(seq uint64) {
	s := w.open[seq]
	if s == nil || len(s.pieces) > 0 {
		return
	}
	delete(w.open, seq)
	w.bytes, w.load = w.bytes-s.bytes, w.load.minus(s.load)
	signal(w.answered)
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// answerItself settles a piece that is not sent.
func (w *writer) answerItself(p piece, o sdk.Outcome) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.settle(p, o) {
		w.report(p.of)
	}
}

// settle reports whether p was the last piece of its span.
func (w *writer) settle(p piece, o sdk.Outcome) bool {
	a := p.of
	a.merge(o)
	a.runs = append(a.runs, refuseBySink(p.runs, o)...)
	a.left -= p.Next - p.From
	return a.left == 0
}

// report counts spans of one raw batch and tells the caller of them.
func (w *writer) report(complete ...*answer) {
	r := sdk.Receipt{Session: w.caller.ID}
	for _, a := range complete {
		r.Seq, r.Outcomes = a.seq, append(r.Outcomes, a.outcome)
		switch {
		case !taken(a.outcome):
		case w.tables.cfg.Caps.FlushesLater():
			later := w.unflushed(a.seq)
			later.answers = append(later.answers, a)
		default:
			w.count(a)
		}
	}
	if len(complete) > 0 {
		w.caller.Report(r)
	}
}

// count takes note of a span that is durable.
func (w *writer) count(a *answer) {
	t := w.tables
	if t.totals.add(a.runs); w.use.Path != Retry {
		t.totals.mention(a.outcome.Stream, a.runs)
	}
	if w.use.Path != Gating && w.use.Path != Live {
		return
	}
	if recent, passed := t.share.add(loadOf(a.runs)); passed && w.use.Path == Live {
		w.use.Alarm(t.tooMany(recent, "; raw has them all, and "+t.totals.whereToLook+" says why").Error())
	}
}
