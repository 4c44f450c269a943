package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func pipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close(); w.Close() })
	return r, w
}

func fullDisk(t *testing.T) *os.File {
	t.Helper()
	f, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

// Ctrl-C ends tee too, so the graceful stop has nobody to write to.
func TestInterruptBehindTee(t *testing.T) {
	t.Parallel()
	tee, w := pipe(t)
	r := newRun(t, filepath.Join(t.TempDir(), "seen"), "", "", "--json")
	r.cmd.Stdout, r.cmd.Stderr = w, w
	r.start(t).awaitRecord(t)
	tee.Close()
	r.signal(t, syscall.SIGINT)
	if r.end(t) != exitOK {
		t.Error(r.cmd.ProcessState)
	}
}

func TestClosedLogPipeStopsGracefully(t *testing.T) {
	t.Parallel()
	reader, w := pipe(t)
	r := newRun(t, filepath.Join(t.TempDir(), "seen"), "", "")
	r.cmd.Stderr = w
	r.start(t).awaitRecord(t)
	reader.Close()
	if r.end(t) != exitOK || !strings.HasPrefix(r.stdout.String(), "delivered ") {
		t.Errorf("%v, stdout %q", r.cmd.ProcessState, r.stdout.String())
	}
}

func TestFullDiskUnderTheLogStopsNothing(t *testing.T) {
	t.Parallel()
	r := newRun(t, filepath.Join(t.TempDir(), "seen"), "", "", "--until-caught-up")
	r.cmd.Stderr = fullDisk(t)
	if r.start(t).end(t) != exitOK || !strings.HasPrefix(r.stdout.String(), "delivered 25 ") {
		t.Errorf("%v, stdout %q", r.cmd.ProcessState, r.stdout.String())
	}
}

func TestAWarningMayBeLostButNotAResult(t *testing.T) {
	const warned = "memory_limit = \"200MiB\"\npipeline \"p\" {\n source \"numbers\" {\n config { count = 1 }\n }\n sink \"memory\" \"m\" {}\n}"
	var text strings.Builder
	for _, command := range []string{"validate", "plan"} {
		if code := Main([]string{command, "-"}, strings.NewReader(warned), &text, fullDisk(t), newFakeLauncher, nil); code != exitOK {
			t.Errorf("%s with a full log: exit code %d", command, code)
		}
	}
	if code := Main([]string{"plan", "-"}, strings.NewReader(warned), fullDisk(t), &text, newFakeLauncher, nil); code != exitRuntime {
		t.Errorf("a plan that could not be written: exit code %d", code)
	}
}
