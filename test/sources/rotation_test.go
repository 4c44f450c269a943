package sources

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// logPipeline reads one log, which write replaces in place.
func logPipeline(t *testing.T, more, settings string) (file, lake string, write func(string)) {
	dir := t.TempDir()
	file, lake = pipeline(t, more, fmt.Sprintf(`source "file-source" {
    config {
      cluster       = "here"
      path          = %q
      poll_interval = "20ms"
      %s
    }
  }`, dir, settings))
	return file, lake, func(text string) {
		if err := os.WriteFile(filepath.Join(dir, "app.log"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCutLogSurvivesAKill(t *testing.T) {
	t.Parallel()
	file, lake, write := logPipeline(t, "", "")
	write("banner\nfirst\n")
	h := start(t, file)
	h.Eventually("the first log", func() bool { return len(rows(t, lake)) == 2 })
	write("banner\n2nd\n")
	h.Eventually("the second log", func() bool { return len(rows(t, lake)) == 4 })
	h.Kill()
	write("banner\nthird\nlonger\n")
	for range 2 {
		start(t, "--until-caught-up", file).Wait()
	}
	var got []string
	for _, r := range rows(t, lake) {
		_, cuts, _ := strings.Cut(r.Incarnation, "~")
		got = append(got, string(r.Value)+cuts)
	}
	if want := strings.Fields("banner first banner1 2nd1 banner2 third2 longer2"); !slices.Equal(got, want) || strings.Contains(h.Said(), "ALARM") {
		t.Errorf("%q, want %q\n%s", got, want, h.Said())
	}
}

func TestGoodLinesAreDurableBeforeAHalt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ bad, settings string }{
		"far too long":      {strings.Repeat("x", 5<<20), ""},
		"a little too long": {strings.Repeat("x", 1<<20+1), ""},
		"an open quote":     {`"x`, "format = \"csv\"\nheader = false\nfollow = false"},
	} {
		t.Run(name, func(t *testing.T) {
			file, lake, write := logPipeline(t, `max_record_bytes = "1MiB"`, c.settings)
			write(strings.Repeat("good\n", 1000) + c.bad + "\n")
			h := start(t, "--until-caught-up", file)
			<-h.Done
			if n := len(rows(t, lake)); n != 1000 || h.Cmd.ProcessState.Success() || !strings.Contains(h.Said(), "position 5000") {
				t.Errorf("%d rows, %v\n%s", n, h.Cmd.ProcessState, h.Said())
			}
		})
	}
}

func TestNothingToReadEnds(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "PK\x03\x04"} {
		file, lake, write := logPipeline(t, "", "follow = false\non_bad_file = \"skip\"")
		write(text)
		start(t, "--until-caught-up", file).Wait()
		if n := len(rows(t, lake)); n > 0 {
			t.Errorf("%d rows of %q", n, text)
		}
	}
}
