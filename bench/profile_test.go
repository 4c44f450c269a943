package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The profiling code is text to the compiler until it is overlaid; this
// compiles it into an empty program.
func TestProfiledProgramCompiles(t *testing.T) {
	src := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module empty\n", "main.go": "package main\nfunc main() {}\n"} {
		if err := os.WriteFile(filepath.Join(src, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	flags, err := overlay(t.TempDir(), []string{src})
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(t.TempDir(), "empty")
	cmd := exec.Command("go", append(append([]string{"build", "-o", bin}, flags...), ".")...)
	cmd.Dir = src
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if b, err := os.ReadFile(bin); !bytes.Contains(b, []byte("StartCPUProfile")) {
		t.Errorf("the program has no profiling code (%v)", err)
	}
}
