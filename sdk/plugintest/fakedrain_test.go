package plugintest

import (
	"context"
	"os"
)

// Drain leaves what is unread in the files, for the next process.
func (s *fakeSource) Drain(context.Context) error {
	switch {
	case s.wrong("hasty"):
		return nil
	case s.wrong("lingers"):
		s.mu.Lock() // which Close needs
		select {}
	}
	for p := range int32(2) {
		s.pause(p)
	}
	if s.wrong("spills") {
		return os.Remove(s.path("p0"))
	}
	return nil
}

// pause ends the reading of a partition. Its run can still be committed.
func (s *fakeSource) pause(p int32) {
	s.mu.Lock()
	run := s.runs[p]
	s.mu.Unlock()
	if run != nil {
		run.cancel()
		<-run.done
	}
}
