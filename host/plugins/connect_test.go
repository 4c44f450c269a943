package plugins

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// A stream does without a bypass that fails, so only the connection shows that there is one.
func TestASessionOfARealProcessHasABypass(t *testing.T) {
	p := launch(t, install(t, t.TempDir(), "sink"), Options{})
	caps, _, err := p.Configure(t.Context(), settingsOf(t, fakeSettings{}))
	if err != nil {
		t.Fatal(err)
	}
	before := socketsOf(p)
	w, err := p.Sink(caps).Open(t.Context(), sdk.Session{ID: 1, Fail: func(error) {}})
	if err != nil {
		t.Fatal(err)
	}
	if n := socketsOf(p); n != before+1 {
		t.Errorf("%d sockets in a session, and %d before it", n, before)
	}
	if err := w.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	eventually(t, 5*time.Second, "the bypass is closed", func() bool { return socketsOf(p) == before })
}

func TestALostSocketIsReportedOnce(t *testing.T) {
	var said strings.Builder
	p := launch(t, install(t, t.TempDir(), "sink"), Options{Logger: slog.New(slog.NewTextHandler(&said, nil))})
	caps, _, err := p.Configure(t.Context(), settingsOf(t, fakeSettings{}))
	if err := errors.Join(err, os.Remove(p.client.ReattachConfig().Addr.String())); err != nil {
		t.Fatal(err)
	}
	for id := range uint64(2) {
		w, err := p.Sink(caps).Open(t.Context(), sdk.Session{ID: id + 1, Fail: func(error) {}})
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if p.Kill(); strings.Count(said.String(), "no second connection") != 1 {
		t.Errorf("the log says %q", said.String())
	}
}

func socketsOf(p *Process) (n int) {
	open, _ := filepath.Glob(filepath.Join("/proc", p.child.Load().ID(), "fd", "*"))
	for _, fd := range open {
		if to, _ := os.Readlink(fd); strings.HasPrefix(to, "socket:") {
			n++
		}
	}
	return n
}
