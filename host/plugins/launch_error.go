package plugins

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	"github.com/twg-io/twg/internal/wire"
	"github.com/twg-io/twg/sdk"
)

// launchError explains a failed launch. The error is retryable if the process started
// and then failed, was killed, or the machine ran short of a resource.
func (p *Process) launchError(ctx context.Context, err error, killed bool) error {
	kind, cause := sdk.KindFatal, err
	switch child := p.child.Load(); {
	case errors.Is(err, syscall.ENOEXEC):
		cause = fmt.Errorf("it is not a program for this machine: %w", err)
	case isTransient(err):
		kind = sdk.KindRetryable
	case child != nil && child.pid != 0:
		kind, cause = child.whyNoAnswer(ctx, err, killed)
	}
	return &sdk.Error{Op: "launch plugin " + p.file.Path, Kind: kind, Scope: sdk.ScopePlugin, Err: fmt.Errorf("%w%s", cause, p.tail)}
}

// whyNoAnswer is for a process that did start. A bad handshake comes first, because
// go-plugin kills the process for it, which looks like anybody's kill.
func (c *child) whyNoAnswer(ctx context.Context, err error, killed bool) (sdk.Kind, error) {
	said, whole := c.stdout.text()
	switch kind, bad := checkHandshake(said); {
	case whole && bad != nil:
		return kind, bad
	case !whole && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return sdk.KindRetryable, fmt.Errorf("%w; its handshake, a whole line on standard output, has not arrived", context.Cause(ctx))
	case ctx.Err() != nil:
		return sdk.KindRetryable, context.Cause(ctx)
	case said != "" && bad != nil:
		return kind, bad
	case killed:
		return sdk.KindRetryable, killedAtStart{fmt.Errorf("it %s before it had answered", c.exitReason())}
	case said == "":
		return sdk.KindRetryable, fmt.Errorf("it is not a plugin, or failed at once: it %s before it said anything", c.exitReason())
	case errors.Is(err, wire.ErrConnection) && c.signaled(): // it ran until the host ended it
		return sdk.KindOf(err), fmt.Errorf("%w; %s", err, howToListen)
	}
	return sdk.KindOf(err), err
}

const howToListen = "a plugin must listen before it prints its handshake, serve TLS with the certificate that it prints, " +
	"have the DNS name localhost in that, and trust the one in " + wire.HostCertificateKey

// isTransient reports whether the machine is temporarily unable to start a process.
func isTransient(err error) bool {
	errno, _ := errors.AsType[syscall.Errno](err)
	return slices.Contains([]syscall.Errno{syscall.EAGAIN, syscall.ENOMEM, syscall.EMFILE, syscall.ENFILE, syscall.ENOSPC, syscall.ETXTBSY}, errno)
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
