// Package memory reads the memory use and limit of the host and its plugins from
// Linux's /proc and cgroup (v1 and v2) files. On other systems both are unknown.
package memory

import (
	"os"
	"path/filepath"
	"sync"
)

// Reader reads for one host. Its methods may be called from any goroutine.
type Reader struct {
	// Root is where /proc and /sys are; empty: "/". Tests have a tree of their
	// own.
	Root string
	// PIDs, if set, returns the running plugin processes. The host is always counted.
	PIDs func() []int
	// Limit is memory_limit in bytes, or 0 if unset.
	Limit int64
	// GoLimit is GOMEMLIMIT, in bytes; 0: not set. It counts only if nothing
	// else is known.
	GoLimit int64

	mu     sync.Mutex
	reads  int
	cgroup int64 // as it was read last
}

// cgroupEvery is how many readings reuse a cached cgroup limit, which rarely changes
// and is costly to find.
const cgroupEvery = 10

// Usage is what a reading has found, in bytes.
type Usage struct {
	// Resident is the memory that the kernel cannot reclaim from the host and its
	// plugins: anonymous and shared pages. Pages of executables are left out, as they
	// would be counted once per process.
	Resident int64
	// Limit is their combined limit, or 0 if unknown.
	Limit int64
	// From says whose limit that is: "memory_limit", "cgroup", "GOMEMLIMIT", or
	// nothing.
	From string
}

// Ratio is the resident part of the limit; 0: not known.
func (u Usage) Ratio() float64 {
	if u.Limit <= 0 {
		return 0
	}
	return float64(u.Resident) / float64(u.Limit)
}

// Read returns the current use and limit. A plugin that has exited counts as zero;
// only failing to read the host's own process is an error.
func (r *Reader) Read() (Usage, error) {
	u := r.limit()
	resident, err := r.resident("self")
	u.Resident = resident
	if r.PIDs != nil {
		for _, pid := range r.PIDs() {
			u.Resident += r.residentOf(pid)
		}
	}
	return u, err
}

// limit returns the smaller of memory_limit and the cgroup's limit.
func (r *Reader) limit() Usage {
	cgroup := r.cgroupNow()
	switch {
	case r.Limit > 0 && (cgroup == 0 || r.Limit <= cgroup):
		return Usage{Limit: r.Limit, From: "memory_limit"}
	case cgroup > 0:
		return Usage{Limit: cgroup, From: "cgroup"}
	case r.GoLimit > 0:
		return Usage{Limit: r.GoLimit, From: "GOMEMLIMIT"}
	}
	return Usage{}
}

func (r *Reader) cgroupNow() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.reads%cgroupEvery == 0 {
		r.cgroup = r.cgroupLimit()
	}
	r.reads++
	return r.cgroup
}

func (r *Reader) file(parts ...string) ([]byte, error) {
	root := r.Root
	if root == "" {
		root = "/"
	}
	return os.ReadFile(filepath.Join(append([]string{root}, parts...)...))
}
