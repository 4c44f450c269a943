package install

import (
	"os"
	"path/filepath"
	"testing"
)

func read(t *testing.T, path ...string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func pluginNames(t *testing.T) (names []string) {
	t.Helper()
	mains, err := filepath.Glob("../../plugins/*/main.go")
	if err != nil || len(mains) == 0 {
		t.Fatalf("no plugins: %v", err)
	}
	for _, main := range mains {
		names = append(names, filepath.Base(filepath.Dir(main)))
	}
	return names
}

// "go install" names a program after its directory. Most tests build plugins/NAME,
// so what is installed must be the same program.
func TestEveryPluginInstallsUnderItsName(t *testing.T) {
	for _, name := range pluginNames(t) {
		if read(t, "../../plugins", name, "main.go") != read(t, "../../cmd/twg-plugin-"+name, "main.go") {
			t.Errorf("plugins/%s/main.go and cmd/twg-plugin-%[1]s/main.go differ; copy the one you changed over the other", name)
		}
	}
}
