package main

import (
	"log/slog"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/flow"
	hostmemory "github.com/twg-io/twg/host/memory"
	"github.com/twg-io/twg/host/pipeline"
)

// flowControl is what the file says about flow control.
func flowControl(f *config.Flow) pipeline.FlowControl {
	pressure, stuck := flow.DefaultPressure, flow.DefaultStuck
	pressure.MemoryDegraded, pressure.MemoryCritical = f.MemoryDegraded, f.MemoryCritical
	pressure.FillDegraded, pressure.FillCritical = f.ChannelDegraded, f.ChannelCritical
	pressure.ClearFor, pressure.RecoverFor = f.RecoverAfter, f.RecoverFor
	stuck.Memory = f.MemoryDegraded
	stuck.Warn, stuck.Unhealthy, stuck.Exit, stuck.ClearAfter = f.StuckWarn, f.StuckUnhealthy, f.StuckExit, f.StuckClear
	return pipeline.FlowControl{
		RecordSize: f.RecordSize, Pressure: pressure, Stuck: stuck,
		Hang:   flow.HangConfig{Warn: f.HangWarn, Unhealthy: f.HangUnhealthy, Exit: f.HangExit},
		WarmUp: flow.WarmUp{Fraction: f.WarmUp, Acks: f.WarmUpAcks, Timeout: f.WarmUpTimeout},
	}
}

// memoryFresh is how long a reading of memory is good: what all pipelines and
// the admin endpoint ask for is read about once a second.
const memoryFresh = 900 * time.Millisecond

// memoryReader returns what pipelines and the admin endpoint ask for the memory
// of host and plugins. What cannot be read is said once, and counts as not known.
// Any goroutine may call it.
func memoryReader(l launcher, limit int64, log *slog.Logger) func() (resident, limit int64) {
	r := &hostmemory.Reader{PIDs: l.pids, Limit: limit}
	if os.Getenv("GOMEMLIMIT") != "" {
		r.GoLimit = debug.SetMemoryLimit(-1) // only reads it
	}
	return (&reading{read: r.Read, log: log}).get
}

// warnOfCgroup does for the container's limit what validation does for memory_limit.
func warnOfCgroup(log *slog.Logger, u hostmemory.Usage, usual int64) {
	if u.From == "cgroup" && u.Limit < usual {
		log.Warn("the container or service has less memory than twg plans with, so a backlog may get it paused or killed; raise that limit, or lower what twg plan --explain lists",
			"limit", bytesText(u.Limit), "planned", bytesText(usual))
	}
}

// reading is the newest of memory.
type reading struct {
	read func() (hostmemory.Usage, error)
	log  *slog.Logger

	mu     sync.Mutex
	at     time.Time
	last   hostmemory.Usage
	failed bool
}

func (r *reading) get() (resident, limit int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.at) >= memoryFresh {
		r.renew()
	}
	return r.last.Resident, r.last.Limit
}

func (r *reading) renew() {
	u, err := r.read()
	if err != nil {
		u = hostmemory.Usage{}
		if !r.failed {
			r.log.Warn("memory cannot be read and plays no part in flow control", "error", err)
		}
		r.failed = true
	}
	r.last, r.at = u, time.Now()
}
