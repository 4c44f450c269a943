package source

import (
	"log/slog"
	"sync"
	"time"
)

// sparse lets one warning of a kind through in ten seconds: peers must not be able to
// fill the log. Of those in between, the last one follows with a count of the others.
type sparse struct {
	log    *slog.Logger
	mu     sync.Mutex
	paused map[string]*withheld
}

type withheld struct {
	timer *time.Timer
	count int
	args  []any // of the last one
}

const sparsePause = 10 * time.Second

func newSparse(log *slog.Logger) *sparse { return &sparse{log: log, paused: map[string]*withheld{}} }

func (s *sparse) warn(msg string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if h := s.paused[msg]; h != nil {
		h.count, h.args = h.count+1, args
		return
	}
	s.log.Warn(msg, args...)
	s.pause(msg)
}

func (s *sparse) pause(msg string) {
	s.paused[msg] = &withheld{timer: time.AfterFunc(sparsePause, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.release(msg) {
			s.pause(msg)
		}
	})}
}

// release ends a pause, and reports whether it had held a warning back.
func (s *sparse) release(msg string) bool {
	h := s.paused[msg]
	delete(s.paused, msg)
	if h == nil || h.count == 0 {
		return false
	}
	s.log.Warn(msg, append(h.args, "left_out", h.count-1)...)
	return true
}

func (s *sparse) flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for msg, h := range s.paused {
		h.timer.Stop()
		s.release(msg)
	}
}

// warn logs what peers may cause, sparsely.
func (r *reader) warn(msg string, args ...any) { r.sparse.warn(msg, args...) }
