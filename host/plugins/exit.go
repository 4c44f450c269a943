package plugins

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/internal/wire"
	"github.com/twg-io/twg/sdk"
)

// exitWait is how long to wait, after a connection error, for the exit status that
// explains it.
const exitWait = time.Second

// errUnwinding marks a stream that was canceled from the plugin's side, as happens
// when a panic runs deferred functions.
var errUnwinding = errors.New("the plugin canceled its stream")

// brokeOff reports whether err may be no answer of the plugin, but a sign of its death.
// A stream is canceled too if the dead process's connection is closed before it is read.
func brokeOff(err error) bool {
	return errors.Is(err, wire.ErrConnection) || errors.Is(err, errUnwinding)
}

// explain adds the exit status and last output to err if the process has ended.
func (p *Process) explain(err error) error {
	if err == nil {
		return nil
	}
	wait := time.Duration(0)
	if brokeOff(err) {
		wait = exitWait
	}
	select {
	case <-p.Done():
	case <-time.After(wait):
		return err
	}
	cause := fmt.Errorf("%w; process %d %s%s", err, p.PID(), p.exitReason(), p.tail)
	if p.killedExternally(err) {
		cause = killedError{err, fmt.Sprintf("process %d %s%s", p.PID(), p.exitReason(), p.tail)}
	}
	return &sdk.Error{Op: "plugin " + p.file.Name, Kind: sdk.KindOf(err), Scope: sdk.ScopePlugin, Err: cause}
}

// explainCall is for a call within a session, which can meet a dead connection before
// the session's failure is reported.
func (p *Process) explainCall(ctx context.Context, err error) error {
	if errors.Is(err, context.Canceled) && ctx.Err() == nil {
		err = fmt.Errorf("%w: %w", errUnwinding, err)
	}
	if !brokeOff(err) {
		return err
	}
	return p.explain(err)
}

// exitReason says how the process ended.
func (p *Process) exitReason() string {
	if why := p.retiredFor.Load(); why != nil {
		return fmt.Sprintf("was replaced: %v", *why)
	}
	return p.child.Load().exitReason()
}

// killedExternally reports whether err was caused by a signal that the host did not send.
func (p *Process) killedExternally(err error) bool {
	c := p.child.Load()
	if c == nil || c.pid == 0 || p.retiredFor.Load() != nil {
		return false
	}
	if _, answered := errors.AsType[*sdk.Error](err); answered && !brokeOff(err) {
		return false
	}
	select {
	case <-c.done:
		return c.signaled()
	case <-time.After(exitWait):
		return false
	}
}

// killedError is a call that failed because somebody killed the process. What
// the connection said about it tells users nothing.
type killedError struct {
	cause error
	how   string
}

func (e killedError) Error() string { return e.how }

func (e killedError) Unwrap() error { return e.cause }

// Logged tells the session's owner that the supervisor has logged the kill.
func (killedError) Logged() {}

// lastOutputIfKilled returns the last output of a process that died from a signal.
// After a normal exit, the session's error includes it.
func (p *Process) lastOutputIfKilled() string {
	if p.child.Load().signaled() {
		return p.tail.String()
	}
	return ""
}
