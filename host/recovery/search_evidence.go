package recovery

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// evidenceNeeded is how many times a suspect must crash the sink between two
// successes before it is set aside. If a sink crashed at random on one write in ten,
// one record in 100,000 would be blamed wrongly.
const evidenceNeeded = 5

// health tracks the secondary's recent successes and failures.
type health struct {
	// failures counts the sessions that died since the sink last confirmed a record. It
	// starts at one, since the sink has not proved itself yet.
	failures int
	// trial is the search whose suspect caused all of those failures, if any.
	trial *search
}

// noteSuccess notes that the secondary confirmed a record.
func (h *health) noteSuccess() {
	if h.trial != nil {
		h.trial.evidence++
	}
	h.failures, h.trial = 0, nil
}

// noteFailure notes that a session died. f is the search whose suspect was sent
// alone, or nil.
func (h *health) noteFailure(f *search) {
	if h.failures > 0 && h.trial != f {
		f = nil // something else ended one, too
	}
	h.failures, h.trial = h.failures+1, f
}

// crashed reports whether a session ended because the sink's process died. An error
// that the sink reports itself is no evidence, since a sink must reject records that
// it cannot store.
func crashed(err error) bool {
	e, ok := errors.AsType[*sdk.Error](err)
	return ok && e.Scope == sdk.ScopePlugin
}

// narrow updates f after d's session died. alone means that only the suspect was
// sent.
func (s *searcher) narrow(f *search, d *delivery, alone, crashed bool) {
	rows, at := f.unanswered(d.ses)
	one := coverage.Interval{From: at, Next: at + 1}
	if rows == 1 {
		f.tried.AddHeld(one)
	}
	if alone && rows == 1 && crashed {
		s.health.noteFailure(f)
		return
	}
	s.health.noteFailure(nil)
	f.evidence = 0 // something else ends sessions, too
	switch {
	case rows > 1:
		f.groupSize, f.growFrom = max(rows/16, 1), f.lastSent
	case rows == 1 && crashed && f.suspect.Empty():
		f.groupSize, f.growFrom, f.suspect = 1, at, one
	case rows == 1:
		f.groupSize, f.growFrom = 1, at
		f.deferred.AddHeld(one)
		if !crashed {
			f.failed.AddHeld(one)
		}
	}
}

// setAside records the suspect as permanently rejected.
func (s *searcher) setAside(ctx context.Context, w *sdk.RecoveryWindow, f *search) error {
	if _, err := s.r.session(ctx); err != nil { // once one is open, the record has landed or never will
		return fmt.Errorf("%w: %w", errNoSession, err)
	}
	if err := s.r.record(ctx, sdk.CoverageRecord{Stream: w.Stream, SetAside: []coverage.Interval{f.suspect}}); err != nil {
		return err
	}
	f.done.AddHeld(f.suspect)
	s.r.log.Warn("a record is set aside: it crashes the secondary's process", "stream", w.Stream.String(), "position", f.suspect.From)
	return nil
}

// smallBacklog is the largest backlog at which deliveries by the live lane or
// another host count as a success. Above it the worker has other records to send,
// which also tests its own sink process.
const smallBacklog = 5

// othersTimeout is how soon after a crash such a delivery must come. A later one may
// only mean that an outage has ended.
const othersTimeout = 10 * time.Second

// watchOthers waits for the live lane or another host to show that the sink works.
func (s *searcher) watchOthers(ctx context.Context) {
	if s.r.Backlog().Positions > smallBacklog {
		return
	}
	before := s.heldPositions(ctx)
	for end := time.Now().Add(othersTimeout); before >= 0 && time.Now().Before(end) && !s.r.stopping(); {
		if !sinksession.Pause(ctx, time.Second) {
			return
		}
		if s.heldPositions(ctx) > before {
			s.health.noteSuccess()
			return
		}
	}
}

// heldPositions returns the number of positions that the lane holds, or -1 if the
// store cannot be read.
func (s *searcher) heldPositions(ctx context.Context) (n int64) {
	for streams, err := range sdk.StreamPages(ctx, s.r.cfg.Store, sdk.StreamQuery{Limit: pageStreams}) {
		if err != nil {
			return -1
		}
		covs, err := s.r.cfg.Store.Coverage(ctx, s.r.cfg.Lane, streams)
		if err != nil {
			return -1
		}
		for _, c := range covs {
			n += positions(c.Set.Held())
		}
	}
	return n
}
