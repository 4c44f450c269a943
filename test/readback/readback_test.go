package readback

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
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
	upgraded(t, release(t), mixed, 375).deliver(half, all, 800)
	must(t, os.CopyFS(repaired, os.DirFS(mixed)))
	repairSays(t, "repaired", repaired)
	merged, typed := filepath.Join(root, "merged"), filepath.Join(root, "typed")
	mergeOld(t, mixed, merged)
	writeTyped(t, typed)

	out, err := exec.Command(environment(t), "-B", "readback.py", expected, "typed="+typed,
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

// environment returns the python of a virtual environment that has what
// requirements.txt says.
func environment(t *testing.T) string {
	t.Helper()
	kept, err := cache.Dir()
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("requirements.txt")
	if err != nil {
		t.Fatal(err)
	}
	venv := filepath.Join(kept, "readback-"+strings.NewReplacer("\n", "-", "==", "-").Replace(strings.TrimSpace(string(want))))
	done := filepath.Join(venv, "complete")
	if _, err := os.Stat(done); err != nil {
		run(t, "python3", "-m", "venv", "--clear", venv)
		run(t, filepath.Join(venv, "bin", "pip"), "install", "--quiet", "--disable-pip-version-check", "-r", "requirements.txt")
		if err := os.WriteFile(done, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(venv, "bin", "python")
}

func run(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
}
