package plugins

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	goplugin "github.com/hashicorp/go-plugin"

	"github.com/twg-io/twg/internal/wire"
	"github.com/twg-io/twg/sdk"
)

// launchError explains a failed launch. The error is retryable if the process started
// and then failed, was killed, or the machine ran short of a resource.
func (p *Process) launchError(ctx context.Context, err error, killed bool) error {
	kind, cause := sdk.KindFatal, err
	said, child := "", p.child.Load()
	if child != nil && child.stdout != nil {
		said = child.stdout.String()
	}
	switch version, ok := parseHandshake(said); {
	case errors.Is(err, syscall.ENOEXEC):
		cause = fmt.Errorf("it is not a program for this machine: %w", err)
	case isTransient(err):
		kind = sdk.KindRetryable
	case child == nil || child.pid == 0:
	case ok && version != fmt.Sprint(wire.ProtocolVersion):
		cause = fmt.Errorf("it speaks version %s of the plugin protocol, this twg speaks version %d; use a plugin that was built for this twg", version, wire.ProtocolVersion)
	case context.Cause(ctx) != nil:
		kind, cause = sdk.KindRetryable, context.Cause(ctx)
	case said != "" && !ok:
		cause = fmt.Errorf("it is not a plugin: its first line is %q", shorten(said))
	case killed:
		kind, cause = sdk.KindRetryable, killedAtStart{fmt.Errorf("it %s before it had answered", child.exitReason())}
	case said == "":
		kind, cause = sdk.KindRetryable, fmt.Errorf("it is not a plugin, or failed at once: it %s before it said anything", child.exitReason())
	default:
		kind = sdk.KindOf(err)
	}
	return &sdk.Error{Op: "launch plugin " + p.file.Path, Kind: kind, Scope: sdk.ScopePlugin, Err: fmt.Errorf("%w%s", cause, p.tail)}
}

// isTransient reports whether the machine is temporarily unable to start a process.
func isTransient(err error) bool {
	errno, _ := errors.AsType[syscall.Errno](err)
	return slices.Contains([]syscall.Errno{syscall.EAGAIN, syscall.ENOMEM, syscall.EMFILE, syscall.ENFILE, syscall.ENOSPC, syscall.ETXTBSY}, errno)
}

// parseHandshake extracts the protocol version from a plugin's first line.
func parseHandshake(line string) (version string, ok bool) {
	parts := strings.Split(line, "|")
	if len(parts) < 4 || parts[0] != fmt.Sprint(goplugin.CoreProtocolVersion) {
		return "", false
	}
	return parts[1], true
}

func shorten(s string) string {
	if len(s) > 80 {
		return s[:80] + "..."
	}
	return s
}

// killedAtStart marks the error of a process that was killed before it answered
// Describe or Configure.
type killedAtStart struct{ error }

func (k killedAtStart) Unwrap() error { return k.error }

// Killed reports whether err comes from a process that was killed before it
// answered, so that a retry may succeed.
func Killed(err error) bool {
	_, killed := errors.AsType[killedAtStart](err)
	return killed
}
