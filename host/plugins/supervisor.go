package plugins

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Spec is what a supervisor runs.
type Spec struct {
	File     File
	Settings sdk.Settings
	Options  Options
	Backoff  Backoff
}

// Supervisor starts, configures and restarts one plugin process, independently of
// all others. It is safe for concurrent use.
type Supervisor struct {
	spec  Spec
	desc  sdk.Description
	caps  sdk.Capabilities
	stop  context.CancelCauseFunc
	ended chan struct{}

	mu      sync.Mutex
	current state
	changed chan struct{} // closed and replaced when now changes
}

// state is what a supervisor's process is doing.
type state struct {
	proc       *Process // nil: none runs
	restarts   int
	last       error     // why the last process ended or did not start
	down, next time.Time // when the last process ended, and when the next starts
	rejected   time.Time // since when each start has rejected the settings
	fatal      bool      // no other will be started
}

// rejectionPatience is for settings that name a file which is just being replaced. Restarts
// go on after it, for the callers that outlive a fatal error, as a secondary does.
const rejectionPatience = 5 * time.Minute

func (st state) rejection() error {
	if time.Since(st.rejected) < rejectionPatience {
		return st.last
	}
	return sdk.Errorf(sdk.KindFatal, "", "%v", st.last)
}

var errStopped = errors.New("the plugin has been stopped")

// Supervise launches and configures a plugin, and keeps it running until Close.
// After an error or error diagnostics, no process is left running.
func Supervise(ctx context.Context, spec Spec) (*Supervisor, sdk.Diagnostics, error) {
	spec.Backoff = spec.Backoff.orDefault()
	s := &Supervisor{spec: spec, ended: make(chan struct{}), changed: make(chan struct{})}
	p, caps, diags, err := LaunchConfigured(ctx, spec.File, spec.Options, spec.Settings)
	if err != nil || diags.HasErrors() {
		return nil, diags, err
	}
	s.desc, s.caps, s.current.proc = p.Describe(), caps, p
	run, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	s.stop = stop
	go s.run(run, p)
	return s, diags, nil
}

func (s *Supervisor) gaveUp() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current.fatal
}

// set changes the state and wakes whoever waits for it.
func (s *Supervisor) set(f func(*state)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.current)
	close(s.changed)
	s.changed = make(chan struct{})
}

// awaitProcess waits for a configured, running process.
func (s *Supervisor) awaitProcess(ctx context.Context) (*Process, error) {
	for {
		s.mu.Lock()
		st, changed := s.current, s.changed
		s.mu.Unlock()
		switch {
		case st.fatal:
			return nil, st.last
		case !st.rejected.IsZero():
			return nil, st.rejection()
		case st.proc != nil && running(st.proc) && st.proc.retiredFor.Load() == nil:
			return st.proc, nil
		}
		select {
		case <-changed:
		case <-s.ended:
			if !s.gaveUp() {
				return nil, &sdk.Error{Op: "use plugin " + s.spec.File.Name, Kind: sdk.KindRetryable, Scope: sdk.ScopePlugin, Err: errStopped}
			}
		case <-ctx.Done():
			return nil, s.waitError(ctx, st.last)
		}
	}
}

// waitError describes a wait for a process that ctx cut short.
func (s *Supervisor) waitError(ctx context.Context, last error) error {
	err := fmt.Errorf("wait for plugin %s: %w", s.spec.File.Name, context.Cause(ctx))
	if last != nil {
		err = fmt.Errorf("%w; before that: %w", err, last)
	}
	return &sdk.Error{Kind: sdk.KindRetryable, Scope: sdk.ScopePlugin, Err: err}
}

// Describe returns what the plugin says it is.
func (s *Supervisor) Describe() sdk.Description { return s.desc }

// Capabilities are those of the plugin with its settings.
func (s *Supervisor) Capabilities() sdk.Capabilities { return s.caps }

// Close stops the process and waits for it, also when it is being restarted.
// A process that does not stop in time is killed: see Stop. Sessions must
// have been closed: what is open is aborted.
func (s *Supervisor) Close() {
	s.stop(errStopped)
	<-s.ended
}
