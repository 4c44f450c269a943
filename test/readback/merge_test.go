package readback

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/test/rig"
)

func mergeCommand(args ...string) *exec.Cmd {
	return exec.Command(filepath.Join(bin, "twg"), append([]string{"lake", "merge"}, args...)...)
}

func mergeSays(t *testing.T, want string, args ...string) {
	t.Helper()
	if out, err := mergeCommand(args...).CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
		t.Fatalf("twg lake merge %s: %v, %q; want %q", args, err, out, want)
	}
}

// mergeOld merges a copy of a directory that has files of the release.
func mergeOld(t *testing.T, release, old, dir string) {
	must(t, os.CopyFS(dir, os.DirFS(old)))
	if out, err := mergeCommand(dir).CombinedOutput(); err == nil || !strings.Contains(string(out), "twg lake repair") {
		t.Fatalf("a merge beside the release's _twg: %v, %s", err, out)
	}
	must(t, os.RemoveAll(filepath.Join(dir, "_twg")))
	mergeSays(t, "would merge 8 files with 6012 rows into 1", "--dry-run", dir)
	mergeSays(t, "merged 8 files", dir)
	mergeSays(t, "nothing to merge", dir)
	startWriter(t, release, dir, "zstd").deliver(0, 10, 10) // it knows what is held
	repairSays(t, "repaired 1 of 2", dir)
}

func TestMergeIsKilledBesideAWriter(t *testing.T) {
	dir := t.TempDir()
	w := startWriter(t, bin, dir, "zstd")
	next, killed := 0, 0
	for ; killed < 3 && next+200 < all; next += 200 {
		w.deliver(next, next+200, 10)
		if killMerge(t, dir) {
			killed++
		}
		if rows := rowsByID(t, dir); len(rows) != 2*(next+200) {
			t.Fatalf("after a kill, %d of %d rows are there", len(rows), 2*(next+200))
		}
	}
	if killed == 0 {
		t.Error("no merge was killed")
	}
	w.deliver(next, all, all)
	w.checkReplay()
	mergeSays(t, `"written": 1`, "--json", dir)
	w.checkReplay()
	if rows := rowsByID(t, dir); len(rows) != 2*all || slices.Max(slices.Collect(maps.Values(rows))) > 1 {
		t.Errorf("%d of %d rows are there, or some twice", len(rows), 2*all)
	}
}

// killMerge sends kill -9 to a merge once it has linked a file, and reports whether it was
// still running.
func killMerge(t *testing.T, dir string) bool {
	merged := func() []string { return glob(t, dir, "*-*.parquet") }
	before := merged()
	process := rig.Start(t, mergeCommand("--max-file-rows=100", dir))
	for slices.Equal(merged(), before) {
		select {
		case <-process.Done:
			process.Wait()
			return false
		default:
		}
	}
	process.Kill()
	<-process.Done
	return !process.Cmd.ProcessState.Exited()
}

func glob(t *testing.T, dir, pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	must(t, err)
	return paths
}

// rowsByID passes over leftovers that the writer removes meanwhile.
func rowsByID(t *testing.T, dir string) map[[16]byte]int {
	counts := map[[16]byte]int{}
	for _, path := range glob(t, dir, "*.parquet") {
		rows, err := parquet.ReadFile[rawfile.Row](path)
		if !errors.Is(err, fs.ErrNotExist) {
			must(t, err)
		}
		for _, r := range rows {
			counts[r.ID]++
		}
	}
	return counts
}
