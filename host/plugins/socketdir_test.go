package plugins

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// shortDir is a t.TempDir whose path is short whatever the test is called.
func shortDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "twg")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

func dirOfLength(t *testing.T, n int, filler string) string {
	t.Helper()
	dir := shortDir(t) + "/"
	dir += strings.Repeat(filler, n-len(dir))
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestPluginsStartWithAnyTMPDIR(t *testing.T) {
	f := install(t, t.TempDir(), "sink")
	for name, c := range map[string]struct {
		dir  string
		used bool
	}{
		"the longest that fits": {dirOfLength(t, 65, "x"), true},
		"a little too long":     {dirOfLength(t, 74, "x"), false},
		"far too long":          {dirOfLength(t, 200, "x"), false},
		"with a bar":            {dirOfLength(t, 30, "|"), false},
		"missing":               {filepath.Join(shortDir(t), "none"), false},
		"a file":                {f.Path, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TMPDIR", c.dir)
			launch(t, f, Options{})
			if made, _ := os.ReadDir(c.dir); (len(made) == 1) != c.used {
				t.Errorf("it holds %v", made)
			}
		})
	}
}

func TestNoPlaceForSocketsIsExplained(t *testing.T) {
	_, err := socketDir([]string{dirOfLength(t, 80, "x"), "", filepath.Join(shortDir(t), "none")})
	for _, want := range []string{`xx": longer than 65 bytes`, `none": no such file`, "set TMPDIR"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q in it", err, want)
		}
	}
}

// As during an upgrade: the supervisor must try again, not give up.
func TestAProgramThatIsBeingWrittenIsPassingTrouble(t *testing.T) {
	f := File{Name: "new", Path: filepath.Join(t.TempDir(), Prefix+"new")}
	w, err := os.OpenFile(f.Path, os.O_CREATE|os.O_WRONLY, 0o755)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if _, err := Launch(t.Context(), f, Options{}); err == nil || sdk.KindOf(err) != sdk.KindRetryable {
		t.Errorf("%v, want an error that is retried", err)
	}
}
