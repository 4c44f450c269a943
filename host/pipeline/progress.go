package pipeline

import (
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func (a *assignments) noteDurable(o *sdk.Outcome) {
	if st := a.byRun[o.Run]; st != nil {
		st.held.AddHeld(coverage.Interval{From: o.From, Next: o.Next})
		a.receipts++
		st.lastReceipt = a.receipts
	}
}

// sending notes positions of running streams as they go to the source.
func (a *assignments) sending(ready []ackgate.Committable) []request {
	requests := make([]request, len(ready))
	for i, c := range ready {
		st := a.byRun[c.Run()]
		st.sent, requests[i] = c, request{c, st.assignment.Tenure}
	}
	return requests
}

// noteCommit records what the source's server now holds, even if the run has ended:
// the stream may have been assigned again with an older position.
func (a *assignments) noteCommit(c ackgate.Committable) {
	if st := a.byKey[c.Stream()]; st != nil {
		st.base, st.hasBase = c, true
		st.proof, st.hasProof = c, true
	}
}

func (a *assignments) noteEnds(lags []sdk.Lag) {
	a.endsReportedAt = time.Now()
	for _, l := range lags {
		if st := a.byRun[l.Run]; st != nil {
			st.noteEnd(l.End)
		}
	}
}

func (a *assignments) markEnded(runs []uint64) {
	for _, run := range runs {
		if st := a.byRun[run]; st != nil {
			st.ended = true
		}
	}
}

// frontier returns the position below which everything of a run is durable.
func (a *assignments) frontier(run uint64) (int64, bool) {
	s, ok := a.gate.Run(run)
	return s.Frontier, ok
}

// endsStaleAfter is how long reported ends count. A source that stays silent for
// longer has lost its server, which is not the same as being stuck.
const endsStaleAfter = time.Minute

// lagging reports whether the source is known to have records that are not durable.
func (a *assignments) lagging() bool {
	if time.Since(a.endsReportedAt) > endsStaleAfter {
		return false
	}
	for _, st := range a.streams {
		if g, ok := a.gate.Run(st.run); ok && g.Frontier < st.end {
			return true
		}
	}
	return false
}

// allCommitted reports whether everything durable is committed.
func (a *assignments) allCommitted() bool {
	for _, st := range a.streams {
		if s, ok := a.gate.Run(st.run); ok && s.Frontier != s.Committed {
			return false
		}
	}
	return true
}

// targetsReceived reports whether every stream has been read up to its target.
func (a *assignments) targetsReceived() bool {
	for _, st := range a.streams {
		s, ok := a.gate.Run(st.run)
		if !ok || !st.ended && (st.target < 0 || s.Tail < st.target) {
			return false
		}
	}
	return true
}

// targetsCommitted reports whether every stream is committed up to its target.
func (a *assignments) targetsCommitted() bool {
	for _, st := range a.streams {
		s, _ := a.gate.Run(st.run)
		want := st.target
		if st.ended {
			want = s.Tail
		}
		// A committed position above the frontier is not ours, or is about to be
		// rewound.
		if s.Frontier < want || s.Committed < want || s.Committed > s.Frontier {
			return false
		}
	}
	return true
}

// progress returns how many positions all streams have moved since the last call,
// and how many remain.
func (a *assignments) progress() (moved, left int64) {
	for _, st := range a.streams {
		m, l := a.progressOf(st)
		moved, left = moved+m, left+l
	}
	return moved, left
}

// progressOf is progress for one stream. If the sink answers only when it closes a
// file, whatever it was sent counts as done, because only waiting remains.
func (a *assignments) progressOf(st *stream) (moved, left int64) {
	s, ok := a.gate.Run(st.run)
	if !ok {
		return 0, 0
	}
	at := s.Frontier
	if a.cfg.SinkCaps.HoldsUntilClose {
		at = s.Tail
	}
	if st.sampledRun == st.run {
		moved = max(at-st.sampledAt, 0)
	}
	st.sampledRun, st.sampledAt = st.run, at
	return moved, max(st.end-at, 0)
}
