package readback

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/test/cache"
	"github.com/twg-io/twg/test/rig"
)

var bin string

func TestMain(m *testing.M) { os.Exit(rig.Main(m, &bin, "cmd/twg", "plugins/parquet")) }

const (
	everyReader = "duckdb,pyarrow,file,polars,fastparquet,spark="
	// tolerantReaders are those that can open the release's files as they are.
	tolerantReaders = "duckdb,pyarrow,file,polars_glob="
)

// TestOtherReadersAgree needs python3, Java, and for its first run a package
// index: it makes a virtual environment in the test cache, and keeps it.
func TestOtherReadersAgree(t *testing.T) {
	root := t.TempDir()
	expected := filepath.Join(root, "expected.json")
	text, err := json.Marshal(expect(records))
	must(t, err)
	must(t, os.WriteFile(expected, text, 0o600))

	fresh, mixed, repaired := filepath.Join(root, "new"), filepath.Join(root, "mixed"), filepath.Join(root, "repaired")
	writeNew(t, fresh)
	release := release(t)
	upgraded(t, release, mixed, 375).deliver(half, all, 800)
	must(t, os.CopyFS(repaired, os.DirFS(mixed)))
	repairSays(t, "repaired", repaired)
	merged, typed := filepath.Join(root, "merged"), filepath.Join(root, "typed")
	mergeOld(t, release, mixed, merged)
	writeTyped(t, typed)

	python, err := cache.Python("readback", "requirements.txt")
	must(t, err)
	out, err := exec.Command(python, "-B", "readback.py", expected, "typed="+typed,
		"duckdb,file,polars,fastparquet="+merged, everyReader+fresh, tolerantReaders+mixed, everyReader+repaired).CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
}

// writeNew writes files of every compression and leaves a writer at work.
func writeNew(t *testing.T, dir string) {
	var w *writer
	for i, compression := range []string{"zstd", "snappy", "none"} {
		w = startWriter(t, bin, dir, compression)
		w.deliver(i*all/3, (i+1)*all/3, 400)
		if i == 0 {
			mergeSays(t, "into 1", dir)
			w.deliver(all/3, all/3+1, 1)
		}
	}
	w.beginFile()
	must(t, w.recordLane(0, 10))
}
