package wire

import (
	"sync"

	"github.com/twg-io/twg/sdk"
)

// startedRuns bounds the numbers of a session's runs, which the host counts up. The host
// passes over spans of runs that have ended, so it would silently pass over all that a
// source sends under a wrong number.
type startedRuns struct {
	mu        sync.Mutex
	some      bool
	low, high uint64
}

func (r *startedRuns) add(starts []sdk.Start) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range starts {
		if !r.some {
			r.some, r.low = true, s.Run
		}
		r.low, r.high = min(r.low, s.Run), max(r.high, s.Run)
	}
}

func (r *startedRuns) check(spans []sdk.Span) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range spans {
		if !r.some || s.Run < r.low || s.Run > r.high {
			return violation("a span of %s names run %d, which was never started; it must repeat the run of its Start, in all 64 bits", s.Stream, s.Run)
		}
	}
	return nil
}
