package source

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// export writes a file in place, as on a day, whose only change is far from both ends.
// It has 2,001 lines, and one more for each of added.
func export(t *testing.T, dir string, day int, status string, added int) {
	t.Helper()
	const line = `"a ""b"""` + "\r\n"
	put(t, dir, "e", "\ufeff"+strings.Repeat(line, 1000)+status+"\n"+strings.Repeat(line, 1000+added))
	if err := os.Chtimes(filepath.Join(dir, "e"), time.Time{}, time.Date(2026, 1, day, 0, 0, 0, 0, time.UTC)); err != nil {
		t.Fatal(err)
	}
}

const exported = `,"format":"csv","csv_as":"json"`

func (h *host) awaitLines(n int) {
	h.t.Helper()
	h.until("the lines", func() bool { return len(h.texts("e")) >= n })
	synctest.Wait()
	if got := len(h.texts("e")); got != n {
		h.t.Fatalf("%d lines, want %d", got, n)
	}
}

func TestAnEditThatKeepsTheLengthIsNoticed(t *testing.T) {
	for name, c := range map[string]struct {
		settings, status     string
		restart              bool
		added, before, after int
	}{
		"csv":                 {exported, "DONE", false, 0, 2000, 4000},
		"csv that grew":       {exported, "DONE", false, 1, 2000, 4001},
		"csv, while stopped":  {exported, "DONE", true, 1, 2000, 4001},
		"csv that only grew":  {exported, "OPEN", true, 1, 2000, 2001},
		"csv by its ends":     {exported + `,"compare":"ends"`, "DONE", true, 1, 2000, 2001},
		"ndjson, read once":   {`,"format":"ndjson","follow":false`, "DONE", true, 0, 2001, 4002},
		"a log":               {"", "DONE", false, 1, 2001, 2002},
		"a log, all compared": {`,"compare":"all"`, "DONE", false, 1, 2001, 4003},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				export(t, dir, 1, "OPEN", 0)
				h := newHost(t).open(dir, c.settings)
				h.awaitLines(c.before)
				export(t, dir, 2, c.status, c.added)
				if c.restart {
					h.close()
					h.open(dir, c.settings)
				}
				h.awaitLines(c.after)
			})
		})
	}
}

func TestAnEditedRotationIsNotReadAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		export(t, dir, 1, "OPEN", 0)
		h := newHost(t).open(dir, exported+`,"pattern":"e"`)
		h.awaitLines(2000)
		export(t, dir, 2, "DONE", 1)
		move(t, dir, "e", "e.1")
		h.awaitLines(2001)
	})
}

func TestAnIdleFileGetsItsChecksum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, h := t.TempDir(), newHost(t)
		export(t, dir, 1, "OPEN", 0)
		for _, settings := range []string{exported + `,"compare":"ends"`, exported} {
			h.open(dir, settings).awaitLines(2000)
			h.close()
		}
		export(t, dir, 2, "DONE", 0)
		h.open(dir, exported).awaitLines(4000)
	})
}

func TestACheckThatWasPutOffIsMadeUpFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, long := t.TempDir(), strings.Repeat(strings.Repeat("x", 1<<19)+"\n", 4)
		write := func(text string, ms int64) {
			if err := os.Chtimes(put(t, dir, "e", text), time.Time{}, time.UnixMilli(ms)); err != nil {
				t.Fatal(err)
			}
		}
		write(long+"OPEN\n"+long, 1)
		h := newHost(t).open(dir, `,"compare":"all","quiet_after":"2s"`)
		h.awaitLines(9)
		write(long+"DONE\n"+long+"new\n", 2)
		h.awaitLines(10)
		h.awaitLines(20)
	})
}

func TestWhenAFileIsChecked(t *testing.T) {
	const size = 60 << 20
	for name, c := range map[string]struct {
		age          time.Duration
		growth       int64
		resumed, due bool
	}{
		"unchanged at a start": {0, 0, true, false},
		"grown at a start":     {1, 1, true, true},
		"growing":              {30 * time.Second, 1, false, false},
		"growing for long":     {time.Minute, 1, false, true},
		"the same size":        {1, 0, false, true},
		"as at the last turn":  {7, 0, false, false},
		"an older time":        {-1, 1, false, true},
	} {
		now := seen{size: size + c.growth, mtime: time.Unix(0, 0).Add(c.age)}
		tn := turn{witness: content.Witness{All: content.Sum{Len: size}, Stored: c.resumed}, since: time.Now(), modified: time.Unix(0, 7)}
		if got := tn.checkIsDue(now); got != c.due {
			t.Errorf("%s: due is %v", name, got)
		}
	}
}
