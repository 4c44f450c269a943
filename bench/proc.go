package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// All of this runs on the cores being measured, so it reads as few files as it can.

// leastCPU keeps a ratio of very short runs finite, in seconds.
const leastCPU = 0.01

// cpuOf is the CPU time of a process so far. Linux derives the id of that clock from the pid.
func cpuOf(pid int) (time.Duration, error) {
	const scheduled = 2 // CPUCLOCK_SCHED
	var t unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|scheduled), &t)
	return time.Duration(t.Nano()), err
}

// parseParent reads a stat line. The second field is a name in brackets that
// may hold anything, so the fields are counted from the last bracket.
func parseParent(line []byte) (pid int, _ error) {
	var state string
	if _, err := fmt.Sscan(string(line[bytes.LastIndexByte(line, ')')+1:]), &state, &pid); err != nil {
		return 0, fmt.Errorf("read stat line %q: %w", line, err)
	}
	return pid, nil
}

// parseStatus finds resident memory, now and at its highest, in bytes.
func parseStatus(text []byte) (rss, peak int64) {
	return statusBytes(text, "\nVmRSS:"), statusBytes(text, "\nVmHWM:")
}

func statusBytes(text []byte, field string) int64 {
	_, rest, _ := bytes.Cut(text, []byte(field))
	value, _, _ := bytes.Cut(rest, []byte("kB"))
	kb, _ := strconv.ParseInt(strings.TrimSpace(string(value)), 10, 64)
	return kb << 10
}

// child is a process whose parent is watched, and the name of its program.
type child struct {
	parent int
	exe    string
}

// census has the parent of each live process.
type census map[int]int

// next counts again, and reads only the processes that are new.
func (c census) next() census {
	now := census{}
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		if now[pid] = c[pid]; !c.has(pid) {
			line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
			now[pid], _ = parseParent(line)
		}
	}
	return now
}

func (c census) has(pid int) bool {
	_, ok := c[pid]
	return ok
}

// children are the processes whose parent is one of these.
func (c census) children(parents ...int) map[int]child {
	found := map[int]child{}
	for pid, parent := range c {
		if parent == 0 || !slices.Contains(parents, parent) {
			continue
		}
		if exe, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid)); err == nil {
			found[pid] = child{parent, filepath.Base(exe)}
		}
	}
	return found
}
