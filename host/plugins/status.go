package plugins

import "github.com/twg-io/twg/sdk"

// Status is a snapshot of a supervisor, for display and metrics.
type Status struct {
	Name string
	// PID is zero while no process runs.
	PID      int
	Restarts int
	// Last says why the last process ended; nil: none has.
	Last error
	// Waits lists what the current process is waiting for, or the pause before a
	// restart.
	Waits []Wait
}

// Status says how the process is doing.
func (s *Supervisor) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := Status{Name: s.spec.File.Name, Restarts: s.current.restarts, Last: s.current.last}
	if s.current.proc != nil && running(s.current.proc) {
		st.PID, st.Waits = s.current.proc.PID(), s.current.proc.waits.all()
	}
	if s.current.proc == nil && s.current.last != nil && !s.current.fatal {
		st.Waits = []Wait{{sdk.Wait{Reason: "restarting after: " + s.current.last.Error(), Until: s.current.next}, s.current.down}}
	}
	return st
}
