package source

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/twg-io/twg/sdk"
)

// step is what the source was doing when an error came.
type step string

const (
	listening step = "listen"
	accepting step = "accept"
)

// passing is a kind of error that may go away by itself.
type passing struct {
	step    step
	codes   []syscall.Errno
	meaning string
}

var shortages = []syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM}

const shortage = "too many files are open, or memory is short; raise ulimit -n, or lower max_connections"

// passingErrors are all that are tried again; any other halts the pipeline.
// Listening is tried for listen_timeout, then the host opens the source anew.
// Accepting is tried without end: giving up would cut off the connected peers.
var passingErrors = []passing{
	{listening, []syscall.Errno{syscall.EADDRINUSE}, "another process has the address"},
	{listening, []syscall.Errno{syscall.EADDRNOTAVAIL}, "this machine does not have the address, or its name does not resolve"},
	{listening, []syscall.Errno{syscall.ENOENT}, "the socket's directory does not exist"},
	{listening, shortages, shortage},
	{accepting, shortages, shortage},
	{accepting, []syscall.Errno{
		syscall.ECONNABORTED, syscall.ECONNRESET, syscall.ETIMEDOUT, syscall.EPROTO, syscall.ENOPROTOOPT, syscall.EOPNOTSUPP, syscall.EPERM,
		syscall.ENETDOWN, syscall.ENETUNREACH, syscall.EHOSTDOWN, syscall.EHOSTUNREACH,
	}, "a connection broke before it was accepted"},
}

// meaningOf explains a passing error. It is empty for any other.
func meaningOf(at step, err error) string {
	code, _ := errors.AsType[syscall.Errno](err)
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		code = syscall.EADDRNOTAVAIL
	}
	for _, p := range passingErrors {
		if p.step == at && slices.Contains(p.codes, code) {
			return p.meaning
		}
	}
	return ""
}

const (
	firstPause   = 5 * time.Millisecond
	longestPause = 250 * time.Millisecond
)

// persist calls try, with growing pauses, for as long as its error is passing.
func persist[T any](ctx context.Context, r *reader, at step, try func() (T, error)) (T, error) {
	op, wait := string(at)+" at "+r.set.Listen, sdk.Wait{Key: string(at)}
	if at == listening {
		wait.Until = time.Now().Add(r.set.ListenTimeout)
	}
	defer sdk.DoneWaiting(wait.Key)
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		got, err := try()
		if err == nil || ctx.Err() != nil {
			return got, err
		}
		switch meaning := meaningOf(at, err); {
		case meaning == "":
			return got, sdk.Errorf(sdk.KindFatal, op, "%w. Check the setting listen, and that this user may listen there", err)
		case at == listening && !time.Now().Before(wait.Until):
			return got, sdk.Errorf(sdk.KindRetryable, op, "%w: %s", err, meaning)
		case pause == longestPause:
			wait.Reason = fmt.Sprintf("cannot %s: %s", op, meaning)
			sdk.Waiting(wait)
			r.warn(wait.Reason, "error", err)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return got, context.Cause(ctx)
		}
	}
}
