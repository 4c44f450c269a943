package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/host/flow"
)

// ErrHung means that the loop has stopped responding. That is a bug in twg, and only
// restarting the process helps.
var ErrHung = errors.New("the pipeline's loop hangs")

// watchdog watches the loop from outside. All other health checks run on the loop,
// and would hang with it.
type watchdog struct {
	*env
	allowance atomic.Int64  // how much longer than usual the loop may be silent
	level     atomic.Uint32 // a flow.Level
	silent    atomic.Int64  // a time.Duration
}

// Hang returns how sure the watchdog is that the loop hangs, and how long the loop has
// been silent. It does not involve the loop and is safe to call from any goroutine.
func (p *Pipeline) Hang() (flow.Level, time.Duration) {
	return flow.Level(p.watchdog.level.Load()), time.Duration(p.watchdog.silent.Load())
}

// closingAllowance covers a lane's last call to the store, which may have to wait for
// an earlier one.
const closingAllowance = time.Minute

// allowForClosing gives the loop time to close the plugins.
func (w *watchdog) allowForClosing() {
	w.allowance.Store(int64(w.cfg.ShutdownTimeout + closingAllowance))
}

// start starts the watchdog if Hung is set. stop ends it and waits.
func (w *watchdog) start() (stop func()) {
	if w.cfg.FlowControl.Hung == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	logs := make(chan func(), int(flow.Hopeless)+1)
	wg.Go(func() { defer close(logs); w.watch(ctx, logs) })
	wg.Go(func() {
		for write := range logs {
			write()
		}
	})
	return func() { cancel(); wg.Wait() }
}

// watch checks the loop until ctx ends. It leaves logging to another goroutine,
// because a blocked log may be the very reason why the loop hangs.
func (w *watchdog) watch(ctx context.Context, logs chan<- func()) {
	h, before := flow.NewHang(w.cfg.FlowControl.Hang), flow.Moving
	var asked uint64 // at most one probe is outstanding
	pending := false
	for pause(ctx, flow.HangLook) {
		beats := w.box.served.Load()
		if pending = pending && beats == asked; !pending {
			asked, pending = beats, true
			w.box.nudge()
		}
		silent := h.Silent()
		level := h.Look(time.Now(), beats, time.Duration(w.allowance.Load()))
		w.level.Store(uint32(level))
		w.silent.Store(int64(h.Silent()))
		if level == before {
			continue
		}
		before, silent = level, max(silent, h.Silent())
		if level == flow.Hopeless {
			w.cfg.FlowControl.Hung(fmt.Errorf("%w: it has given no sign of life for %s", ErrHung, silent.Round(time.Second)))
			continue
		}
		select {
		case logs <- func() { w.logHang(level, silent) }:
		default: // the log is still blocked on earlier lines
		}
	}
}

func (w *watchdog) logHang(level flow.Level, silent time.Duration) {
	silent = silent.Round(time.Second)
	switch level {
	case flow.Moving:
		w.log.Warn("the loop is responding again", "after", silent)
	case flow.Suspected:
		w.log.Warn("the loop gives no sign of life", "for", silent)
	case flow.Unhealthy:
		w.log.Error("the loop seems to hang; the process will exit unless it recovers", "for", silent, "ends after", w.cfg.FlowControl.Hang.Exit)
	}
}
