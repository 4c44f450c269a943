package source

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/twg-io/twg/sdk"
)

// outcome is what happens when a passing error has lasted for too long.
type outcome string

const (
	reopen  outcome = "the source is opened anew"
	halt    outcome = "the pipeline halts"
	badFile outcome = "a file is a bad one; for `path` itself the pipeline halts"
)

// passing is a kind of error of the file system that may go away by itself.
type passing struct {
	codes    []syscall.Errno
	meaning  string
	patience time.Duration
	then     outcome
}

// passingErrors are all that are tried again; any other halts the pipeline. The
// source stays open meanwhile, and so do the files that rotation has deleted.
var passingErrors = []passing{
	{[]syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.ENOBUFS},
		"too many files are open, or memory is short; raise ulimit -n", 5 * time.Minute, reopen},
	{[]syscall.Errno{syscall.EAGAIN, syscall.EBUSY, syscall.EINTR},
		"the file is busy", 5 * time.Minute, reopen},
	{[]syscall.Errno{
		syscall.ESTALE, syscall.ETIMEDOUT, syscall.ENOTCONN, syscall.ECONNABORTED, syscall.ECONNRESET, syscall.ECONNREFUSED,
		syscall.EHOSTDOWN, syscall.EHOSTUNREACH, syscall.ENETDOWN, syscall.ENETUNREACH, syscall.ENODEV,
	}, "the file server or the mount is away", 5 * time.Minute, reopen},
	{[]syscall.Errno{syscall.EIO},
		"the disk or the file server fails", 5 * time.Minute, halt},
	{[]syscall.Errno{syscall.EACCES, syscall.EPERM}, // rotation creates a file first and sets its owner then
		"this user may not read it", 2 * time.Second, badFile},
}

func passingOf(err error) (passing, bool) {
	code, _ := errors.AsType[syscall.Errno](err)
	for _, p := range passingErrors {
		if slices.Contains(p.codes, code) {
			return p, true
		}
	}
	return passing{}, false
}

// errLater: the same is to be tried again after retryPause.
var errLater = errors.New("it is tried again")

const (
	retryPause  = time.Second
	waitTrouble = "file system"
)

// bear judges the result of an attempt at something, which what stands for.
func (r *reader) bear(what any, err error) error {
	_, ofFiles := errors.AsType[*fs.PathError](err)
	_, judged := errors.AsType[verdict](err)
	if !ofFiles || judged || errors.Is(err, fs.ErrNotExist) {
		r.troubles.over(what)
		return err
	}
	p, passes := passingOf(err)
	if !passes {
		return decide(sdk.KindFatal, fmt.Errorf("%w. Check the setting path and the file system", err))
	}
	since, first := r.troubles.note(what)
	if time.Since(since) >= p.patience {
		r.troubles.over(what)
		return p.giveUp(err)
	}
	if first {
		r.log.Warn("cannot read: "+p.meaning, "trying_for", p.patience.String(), "error", err)
	}
	sdk.Waiting(sdk.Wait{Key: waitTrouble, Reason: fmt.Sprintf("%v: %s", err, p.meaning), Until: since.Add(p.patience)})
	return errLater
}

func (p passing) giveUp(err error) error {
	kind := sdk.KindFatal
	if bad, ok := errors.AsType[*damage](err); ok {
		return &damage{path: bad.path, position: bad.position, err: verdict{bad.err}}
	} else if p.then == reopen {
		kind = sdk.KindRetryable
	}
	return decide(kind, fmt.Errorf("%w (tried for %v): %s", err, p.patience, p.meaning))
}

// verdict marks an error that was judged, so that no caller waits for it again.
type verdict struct{ error }

func (v verdict) Unwrap() error { return v.error }

func decide(kind sdk.Kind, err error) error {
	return &sdk.Error{Kind: kind, Scope: sdk.ScopeSession, Err: verdict{err}}
}

// troubles knows since when things fail. Safe for concurrent use.
type troubles struct {
	mu    sync.Mutex
	since map[any]time.Time
}

// note says since when something fails, and whether all was well until now.
func (t *troubles) note(what any) (since time.Time, first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if first = len(t.since) == 0; first {
		t.since = map[any]time.Time{}
	}
	if t.since[what].IsZero() {
		t.since[what] = time.Now()
	}
	return t.since[what], first
}

func (t *troubles) over(what any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, failed := t.since[what]; failed && len(t.since) == 1 {
		sdk.DoneWaiting(waitTrouble)
	}
	delete(t.since, what)
}
