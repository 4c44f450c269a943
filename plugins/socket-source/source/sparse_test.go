package source

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type logLines chan string

func (l logLines) Write(b []byte) (int, error) { l <- string(b); return len(b), nil }

func TestWarningsThatWereHeldBackAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lines, began := make(logLines, 9), time.Now()
		want := func(end string, at time.Duration) {
			t.Helper()
			if got := <-lines; !strings.HasSuffix(got, end+"\n") || time.Since(began) != at {
				t.Fatalf("%q after %s, want %q after %s", got, time.Since(began), end, at)
			}
		}
		s := newSparse(slog.New(slog.NewTextHandler(lines, nil)))
		for n := range 5 {
			s.warn("lost", "n", n)
		}
		want("n=0", 0)
		want("n=4 left_out=3", sparsePause)
		s.warn("lost", "n", 5)
		s.flush()
		want("n=5 left_out=0", sparsePause)
	})
}

func TestClosingLogsWhatWasHeldBack(t *testing.T) {
	h := newHost(t).open(`"listen":%q`, freeAddress(t))
	for n := range 2 {
		h.reader.(*reader).warn("lost", "n", n)
	}
	h.close()
	h.set(func() {
		if !strings.Contains(h.log.String(), "n=1") {
			t.Error(h.log.String())
		}
	})
}
