package wire

import (
	"sync"

	"github.com/twg-io/twg/sdk"
)

// startedRuns bounds the numbers of a session's runs, which the host counts up. The host
// passes over spans of runs that have ended, so it would silently pass over all that a
// source sends under a wrong number.
type startedRuns struct {
	warned    sync.Once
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

// check only warns, since a source whose other spans are right loses nothing.
func (r *startedRuns) check(spans []sdk.Span, opt Options) {
	for _, s := range spans {
		if !r.has(s.Run) {
			r.warned.Do(func() {
				opt.warn("ignoring a source's spans of a run that was never started; they must repeat the run of their Start, in all 64 bits", "stream", s.Stream.String(), "run", s.Run)
			})
		}
	}
}

func (r *startedRuns) has(run uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.some && r.low <= run && run <= r.high
}
