package plugins

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// supervised is the sdk.Plugin of a supervisor.
type supervised struct{ s *Supervisor }

// Status says how the process is doing.
func (p supervised) Status() Status { return p.s.Status() }

func (p supervised) Describe() sdk.Description { return p.s.desc }

// Configure returns the existing capabilities: the supervisor configures each
// process itself.
func (p supervised) Configure(sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	return p.s.caps, nil
}

// sessionFailed explains the error that ended a session, and ends the process with
// it: the next session gets a fresh one, whatever state this one is in.
func (p supervised) sessionFailed(proc *Process, err error) error {
	err = proc.explain(err)
	if !onlySpansFailed(err) {
		proc.retire(err)
	}
	return err
}

// onlySpansFailed reports whether the plugin vouches for its process despite err.
// The process is then kept, so it can track how long the trouble has lasted.
func onlySpansFailed(err error) bool {
	e, ok := errors.AsType[*sdk.Error](err)
	return ok && e.Kind == sdk.KindRetryable && e.Scope == sdk.ScopeSpan
}

// sessionBroke handles a session that was ended from the plugin's side.
func (p supervised) sessionBroke(proc *Process, err error) error {
	if errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: %w", errUnwinding, err)
	}
	return p.sessionFailed(proc, err)
}
