package plugins

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// errIdle marks a process that exited for lack of work, which is not a failure.
var errIdle = errors.New("the plugin had nothing to do")

// run replaces the process whenever it has ended.
func (s *Supervisor) run(ctx context.Context, p *Process) {
	defer close(s.ended)
	d := delays{Backoff: s.spec.Backoff}
	for began := time.Now(); ; began = time.Now() {
		var err error
		if p != nil {
			err = s.awaitExit(ctx, p)
		}
		if ctx.Err() != nil {
			return
		}
		idle := errors.Is(err, errIdle) && time.Since(began) >= s.spec.Backoff.Healthy // otherwise it would restart in a tight loop
		var delay time.Duration
		if !idle {
			delay = d.next(time.Since(began))
		}
		s.set(func(st *state) {
			if st.proc != nil {
				st.down = time.Now()
			}
			st.proc, st.next = nil, time.Now().Add(delay)
			if err != nil && !idle {
				st.last = err
			}
		})
		if !idle && !sleep(ctx, delay) {
			return
		}
		if p = s.restart(ctx, idle); p == nil && s.gaveUp() {
			return
		}
	}
}

// awaitExit waits for p to exit and returns the reason.
func (s *Supervisor) awaitExit(ctx context.Context, p *Process) error {
	select {
	case <-p.Done():
	case <-ctx.Done():
		p.Stop(context.Background())
		return nil
	}
	p.Kill() // cleans up after it
	if p.retiredFor.Load() == nil && p.child.Load().idle() {
		return errIdle
	}
	if p.retiredFor.Load() == nil { // else the owner of the failed session has logged why
		s.spec.Options.logger().Warn("a plugin's process has ended; starting a new one", "plugin", s.spec.File.Name, "pid", p.PID(), "how", p.exitReason()+p.lastOutputIfKilled())
	}
	return fmt.Errorf("plugin %s: process %d %s%s", s.spec.File.Name, p.PID(), p.exitReason(), p.tail)
}

// restart starts the next process and returns nil on failure. Replacing an idle
// process does not count as a restart.
func (s *Supervisor) restart(ctx context.Context, idle bool) *Process {
	c, err := configureOnce(ctx, s.spec.File, s.spec.Options, s.spec.Settings)
	p, caps, diags := c.Process, c.caps, c.diags
	switch {
	case err == nil && diags.HasErrors():
		err = sdk.Errorf(sdk.KindRetryable, "configure plugin "+s.spec.File.Path, "it now rejects settings that it accepted earlier: %s", firstError(diags))
	case err == nil && !sameCapabilities(caps, s.caps):
		p.Kill()
		p, err = nil, sdk.Errorf(sdk.KindFatal, "restart plugin "+s.spec.File.Path, "its capabilities have changed; check the pipeline again with twg validate")
	}
	if ctx.Err() != nil && p != nil {
		p.Kill()
		return nil
	}
	s.set(func(st *state) {
		st.proc = p
		if !diags.HasErrors() {
			st.rejected = time.Time{}
		} else if st.rejected.IsZero() {
			st.rejected = time.Now()
		}
		if !idle || err != nil {
			st.restarts++
		}
		if err != nil {
			st.last, st.fatal = err, sdk.KindOf(err) == sdk.KindFatal
		}
	})
	return p
}

// sameCapabilities compares the capabilities that a pipeline is validated against.
func sameCapabilities(a, b sdk.Capabilities) bool {
	return a.Position == b.Position && a.Origin == b.Origin && a.Durable == b.Durable && a.DurableFlush == b.DurableFlush && a.Replayable == b.Replayable &&
		a.OffsetStore == b.OffsetStore && a.OwnCoverage == b.OwnCoverage && a.Fencing == b.Fencing && a.Idempotent == b.Idempotent && a.AppendOnly == b.AppendOnly &&
		a.NoWindows == b.NoWindows && a.HoldsUntilClose == b.HoldsUntilClose && a.Typed() == b.Typed() && a.Upserts == b.Upserts && a.KeepsRefused == b.KeepsRefused
}

func firstError(diags sdk.Diagnostics) string {
	for _, d := range diags {
		if d.Severity == sdk.SeverityError {
			return strings.TrimSpace(d.Summary + ". " + d.Detail)
		}
	}
	return "nothing"
}
