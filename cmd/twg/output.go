package main

import (
	"errors"
	"io"
	"syscall"
)

// output is standard output or standard error. When its reader goes away, the
// command is stopped gracefully instead of being killed by SIGPIPE.
type output struct {
	w    io.Writer
	stop func()
	// lossy: what cannot be written is dropped. A full disk under the log must
	// not hold up records that go elsewhere.
	lossy bool
}

// guardOutput leaves a terminal as it is: that says by SIGHUP when it is gone.
func guardOutput(o output) io.Writer {
	if isTerminal(o.w) {
		return o.w
	}
	return o
}

func (o output) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	n, err := o.w.Write(p)
	if errors.Is(err, syscall.EPIPE) {
		o.stop()
	} else if !o.lossy {
		return n, err
	}
	return len(p), nil
}
