package sources

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const twoLakes = `pipeline "p" {
  source "file-source" {
    config {
      cluster = "here"
      path    = %q
    }
  }
  sink "parquet" "raw" {
    role    = "primary-raw"
    durable = true
    config {
      dir          = %q
      max_file_age = "200ms"
    }
  }
  sink "parquet" "copy" {
    role = "secondary"
    config {
      dir          = %q
      max_file_age = "1h"
    }
  }
}
`

// The host dies before the secondary seals, and the file is gone before the next start.
func TestARunSaysHowToRebuildAFileThatIsGone(t *testing.T) {
	t.Parallel()
	logs, raw, lake, file := t.TempDir(), t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "p.hcl")
	write := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(file, fmt.Sprintf(twoLakes, logs, raw, lake))
	write(filepath.Join(logs, "old"), "one\ntwo\n")
	h := start(t, file)
	h.Eventually("rows in raw", func() bool { return len(rows(t, raw)) == 2 })
	h.KillAll()
	if err := os.Remove(filepath.Join(logs, "old")); err != nil {
		t.Fatal(err)
	}
	write(filepath.Join(logs, "new"), "three\n")

	run := "twg --plugin-dir " + bin + " run --until-caught-up " + file
	said := shell(t, run)
	_, advice, found := strings.Cut(said, "copy still lacks 8 positions above the live floor; if no other host has their streams, run: ")
	if !found || len(rows(t, lake)) != 1 {
		t.Fatalf("the secondary has %d rows, and the run says\n%s", len(rows(t, lake)), said)
	}
	shell(t, advice)
	if said = shell(t, run); strings.Contains(said, "lacks") || len(rows(t, lake)) != 3 {
		t.Errorf("the secondary has %d rows, and the run says\n%s", len(rows(t, lake)), said)
	}
}

// shell runs a command line as a user would, and returns its standard output.
func shell(t *testing.T, line string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
	cmd.Env, cmd.Stderr = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH")), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, &stderr)
	}
	return string(out)
}
