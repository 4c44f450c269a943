package memory

import (
	"bytes"
	"path"
	"strconv"
	"strings"
)

// noLimit is the threshold above which a cgroup v1 limit means unlimited.
const noLimit = 1 << 60

// cgroupLimit is the smallest limit of the host's group and those above it; 0:
// there is none.
func (r *Reader) cgroupLimit() int64 {
	text, err := r.file("proc", "self", "cgroup")
	if err != nil {
		return 0
	}
	least := int64(0)
	for line := range bytes.Lines(text) {
		parts := strings.SplitN(strings.TrimSpace(string(line)), ":", 3)
		if len(parts) != 3 {
			continue
		}
		least = smaller(least, r.limitOf(parts[0], parts[1], parts[2]))
	}
	return least
}

// limitOf is the limit of one line of /proc/self/cgroup. memory.high counts as one: without
// swap, the kernel all but stops the processes above it.
func (r *Reader) limitOf(hierarchy, controllers, group string) int64 {
	switch {
	case hierarchy == "0" && controllers == "":
		mounts := []string{"sys/fs/cgroup", "sys/fs/cgroup/unified"}
		return smaller(r.smallestLimitUpward(group, "memory.max", mounts...), r.smallestLimitUpward(group, "memory.high", mounts...))
	case strings.Contains(","+controllers+",", ",memory,"):
		return r.smallestLimitUpward(group, "memory.limit_in_bytes", "sys/fs/cgroup/memory")
	}
	return 0
}

// smallestLimitUpward returns the smallest limit from a group up to the mount's root. A
// missing group belongs to another namespace: a container sees its own as the root.
func (r *Reader) smallestLimitUpward(group, file string, mounts ...string) int64 {
	least := int64(0)
	for _, mount := range mounts {
		for at := path.Clean("/" + group); ; at = path.Dir(at) {
			least = smaller(least, r.readLimit(mount, at, file))
			if at == "/" {
				break
			}
		}
	}
	return least
}

// smaller compares limits, of which 0 is none.
func smaller(a, b int64) int64 {
	if a <= 0 || b <= 0 {
		return max(a, b, 0)
	}
	return min(a, b)
}

// readLimit reads a limit; 0: there is none.
func (r *Reader) readLimit(mount, group, file string) int64 {
	text, err := r.file(mount, group, file)
	if err != nil {
		return 0
	}
	n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	if err != nil || n >= noLimit { // "max"
		return 0
	}
	return n
}
