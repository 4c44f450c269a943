package pipeline

import "context"

// A stray run is one that the host has ended and that the source may still have: its
// Start failed halfway or was overtaken by a new assignment, or its Drop failed. Until it
// is dropped, the source refuses the stream's commits just as if it had lost the stream.

// dropKeepingStrays ends assignments whose Start may yet reach the source during the next ones.
func (a *assignments) dropKeepingStrays(streams ...*stream) {
	a.drop(streams...)
	for _, st := range streams {
		if len(st.strays) > 0 {
			a.strays[st.assignment.Stream] = st.strays
		}
	}
}

// dropStrays takes a turn, because the Start of a stray run may still be under way.
func (s *starter) dropStrays(ctx context.Context) error {
	if len(s.strays) == 0 {
		return nil
	}
	err := s.inTurn(ctx, func(context.Context) error { return s.src.drop(s.strays...) })
	if err == nil {
		s.box.post(s.forgetStrays)
	}
	return err
}

// forgetStrays runs on the loop.
func (s *starter) forgetStrays() {
	for _, st := range s.streams {
		if s.owns(st) {
			st.strays = nil
		}
	}
}
