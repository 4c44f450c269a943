package plugins

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

var lockEnds = time.Date(2030, 1, 2, 3, 4, 5, 6, time.UTC)

// reportWaits runs in the fake sink's process.
func reportWaits() {
	slog.Info(strings.Repeat("chatter ", 200))
	sdk.Waiting(sdk.Wait{Key: "dial", Reason: "nobody answers"})
	sdk.Waiting(sdk.Wait{Key: "lock", Reason: "locked"})
	sdk.DoneWaiting("dial")
	sdk.DoneWaiting("never begun")
	sdk.Waiting(sdk.Wait{Key: "lock", Reason: `locked by "psql"`, Until: lockEnds})
}

func TestWaitsReachTheHostAndEndWithTheProcess(t *testing.T) {
	s := supervise(t, "sink", fakeSettings{Mode: "waits"}, Options{}, Backoff{First: time.Hour, Max: time.Hour, Healthy: time.Hour})
	h := newHostSession(1)
	openSink(t, s, h)
	eventually(t, time.Minute, "the wait for the lock alone", func() bool {
		w := s.Status().Waits
		return len(w) == 1 && w[0].Reason == `locked by "psql"` && w[0].Until.Equal(lockEnds)
	})
	pid := s.Status().PID
	syscall.Kill(pid, syscall.SIGKILL)
	killed := fmt.Sprintf("plugin sink: process %d was killed by signal 9 (killed)", pid)
	if err := get(t, h.failed, "failure"); err.Error() != killed || !errors.As(err, new(interface{ Logged() })) {
		t.Errorf("the session ends with %q, want %q, marked as logged", err, killed)
	}
	eventually(t, time.Minute, "the wait for the next process alone", func() bool {
		w := s.Status().Waits
		return len(w) == 1 && w[0].Reason == "restarting after: "+killed && w[0].Until.After(time.Now())
	})
}

func TestKillIsNamedEvenIfTheStreamWasCanceledFirst(t *testing.T) {
	s := supervise(t, "sink", fakeSettings{}, Options{}, Backoff{First: time.Hour, Max: time.Hour, Healthy: time.Hour})
	proc, err := s.awaitProcess(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	syscall.Kill(proc.PID(), syscall.SIGKILL)
	<-proc.Done()
	err = supervised{s}.sessionBroke(proc, &sdk.Error{Op: "receive from sink", Err: context.Canceled})
	if want := fmt.Sprintf("plugin sink: process %d was killed by signal 9 (killed)", proc.PID()); err.Error() != want {
		t.Errorf("%q, want %q", err, want)
	}
}

func TestWaitsAreBoundedAndKeepTheirAge(t *testing.T) {
	var w waits
	for i := range 2 * maxWaits {
		w.begin(sdk.Wait{Key: fmt.Sprint(i)})
	}
	since := w.all()[0].Since
	w.take("twg.waiting", []any{"key", "0", "reason", "another", "until", 7, "odd"})
	if all := w.all(); len(all) != maxWaits || all[0] != (Wait{sdk.Wait{Key: "0", Reason: "another"}, since}) {
		t.Errorf("%d waits, the first is %+v", len(all), all[0])
	}
}
