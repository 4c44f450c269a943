package pipeline

import (
	"context"

	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
)

// A secondary is checked for lost data by its lane or by its worker. If both did, they
// could find the same loss and raise two alarms.

func (sec *secondaries) laneCheck(s Secondary) func(context.Context) error {
	if sec.workerChecks(s) {
		return nil
	}
	check := sec.lossCheck(s, s.Sink)
	if check == nil {
		return nil
	}
	return func(ctx context.Context) error {
		_, err := check(ctx)
		return err
	}
}

func (sec *secondaries) workerCheck(s Secondary) recovery.Check {
	if !sec.workerChecks(s) {
		return nil
	}
	return sec.lossCheck(s, s.Recovery)
}

// workerChecks reports whether a worker runs without a live lane, or after it.
func (sec *secondaries) workerChecks(s Secondary) bool {
	return sec.rebuilds(s) && (sec.cfg.Role == RoleRecovery || sec.cfg.UntilCaughtUp || s.Caps.Upserts)
}

// lossCheck returns the recovery.Checker for one of a secondary's processes, or nil
// if there is no coverage to compare. It keeps it for startRechecks.
func (sec *secondaries) lossCheck(s Secondary, sink sdk.Sink) recovery.Check {
	if check := recovery.Checker(sec.store.(sdk.RecoveryStore), s.Name, sink, s.Caps, sec.postAlarm); check != nil {
		sec.checks[s.Name] = oneAtATime(check)
	}
	return sec.checks[s.Name]
}

func oneAtATime(check recovery.Check) recovery.Check {
	turn := make(chan struct{}, 1)
	return func(ctx context.Context) (int64, error) {
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
			return check(ctx)
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
}
