package main

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

func TestParseParent(t *testing.T) {
	if got, err := parseParent([]byte("42 (a) name (x) R 7 42 42 0 -1 4194304 5 0 0 0 150 25\n")); got != 7 || err != nil {
		t.Errorf("got %d, %v", got, err)
	}
	for _, bad := range []string{"", "42", "42 (a) R", "42 (a) R x 42"} {
		if _, err := parseParent([]byte(bad)); err == nil {
			t.Errorf("parseParent(%q): no error", bad)
		}
	}
}

func TestParseStatus(t *testing.T) {
	rss, peak := parseStatus([]byte("Name:\tVmRSS\nVmHWM:\t     200 kB\nVmRSS:\t     100 kB\nThreads:\t3\n"))
	if rss != 100<<10 || peak != 200<<10 {
		t.Errorf("got %d, %d", rss, peak)
	}
}

func TestCPUIsThatOfAllThreads(t *testing.T) {
	used := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			t.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	before := used()
	got, err := cpuOf(os.Getpid())
	if after := used() + 2*time.Microsecond; err != nil || got < before || got > after { // both parts are rounded down
		t.Errorf("got %v, %v; want from %v to %v", got, err, before, after)
	}
}

func TestChildrenByProgram(t *testing.T) {
	cmd, before := exec.Command("cat"), census{}.next()
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer in.Close()
	if _, ok := before.next().next().children(os.Getpid())[cmd.Process.Pid]; !ok {
		t.Errorf("child %d not found", cmd.Process.Pid)
	}
}

func TestPluginRole(t *testing.T) {
	for exe, want := range map[string]string{"twg-plugin-kafka-source": roleSource, "twg-plugin-parquet": roleSink} {
		if got := pluginRole(exe); got != want {
			t.Errorf("%s: %s, want %s", exe, got, want)
		}
	}
}
