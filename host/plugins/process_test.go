package plugins

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"syscall"
	"testing"
)

// undying freezes the process, and keeps the host's kills from it, until release.
func undying(t *testing.T, s *Supervisor) (p *Process, release func()) {
	p, err := s.awaitProcess(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c := p.child.Load()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gone = true
	c.cmd.Process.Signal(syscall.SIGSTOP)
	_, _ = syscall.Wait4(c.pid, nil, syscall.WUNTRACED, nil) // until then its threads could still obey a Shutdown
	release = func() { c.cmd.Process.Kill() }
	t.Cleanup(release)
	return p, release
}

func returns(t *testing.T, f func()) {
	t.Helper()
	done := make(chan struct{})
	go func() { f(); close(done) }()
	get(t, done, "return")
}

type logLines chan string

func (l logLines) Write(b []byte) (int, error) { l <- string(b); return len(b), nil }

func TestCloseLeavesAProcessThatCannotDie(t *testing.T) {
	said := make(logLines, 100)
	s := supervise(t, "sink", fakeSettings{}, Options{Logger: slog.New(slog.NewTextHandler(said, nil))}, quick)
	undying(t, s)
	returns(t, s.Close)
	if line := get(t, said, "warning"); !strings.Contains(line, "has not ended") {
		t.Errorf("the log says %q", line)
	}
}

func TestAProcessThatCannotDieIsNeitherUsedNorReplaced(t *testing.T) {
	s := supervise(t, "sink", fakeSettings{}, Options{}, quick)
	old, release := undying(t, s)
	returns(t, func() { old.retire(errors.New("its session failed")) })
	now, cancel := context.WithCancel(t.Context())
	cancel()
	if p, err := s.awaitProcess(now); err == nil {
		t.Errorf("got process %d while %d lingers", p.PID(), old.PID())
	}
	release()
	if p, err := s.awaitProcess(t.Context()); err != nil || p == old {
		t.Errorf("not replaced after its end: %v", err)
	}
}
