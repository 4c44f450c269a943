package main

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/config"
)

// A wait is logged again this much later: if its reason has changed, and in any case.
const (
	waitChangedAfter  = 15 * time.Second
	waitRemindedAfter = 5 * time.Minute
)

// waitLog logs one line when a wait begins and one when its part goes on.
type waitLog struct {
	log  *slog.Logger
	said map[waitID]loggedWait
}

type waitID struct{ part, key string }

type loggedWait struct {
	wait
	at time.Time
}

// logWaits looks at the waits once a second, until stop is called.
func logWaits(ctx context.Context, log *slog.Logger, waits func(now time.Time) []wait) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // a graceful stop may wait too
	var wg sync.WaitGroup
	wg.Go(func() {
		l := waitLog{log: log}
		for tick := time.Tick(time.Second); ; {
			select {
			case now := <-tick:
				l.see(waits(now), now)
			case <-ctx.Done():
				return
			}
		}
	})
	return func() { cancel(); wg.Wait() }
}

func (r *pipelineRun) logWaits(ctx context.Context, log *slog.Logger, secrets *config.Secrets) (stop func()) {
	return logWaits(ctx, log.With("pipeline", r.Name), func(now time.Time) []wait {
		s := r.pipe.Status()
		return r.waits(&s, secrets, now)
	})
}

// logPluginWaits is for commands that use plugins without running a pipeline.
func logPluginWaits(ctx context.Context, log *slog.Logger, l launcher, secrets *config.Secrets) (stop func()) {
	return logWaits(ctx, log, func(now time.Time) (all []wait) {
		for _, s := range l.statuses() {
			all = append(all, pluginWaits("plugin "+s.Name, s)...)
		}
		return worthShowing(all, secrets, now)
	})
}

func (l *waitLog) see(waits []wait, now time.Time) {
	waits = slices.DeleteFunc(waits, func(w wait) bool { return w.routine })
	said, handled := map[waitID]loggedWait{}, map[string]bool{}
	for _, w := range waits {
		id := waitID{w.Part, w.key}
		said[id], handled[w.Part] = l.say(w, l.said[id], now), true
	}
	for _, w := range l.said {
		if !handled[w.Part] {
			handled[w.Part] = true
			l.log.Info("no longer waiting", "part", w.Part, "after", now.Sub(w.Since).Round(time.Second).String())
		}
	}
	l.said = said
}

// say logs w, unless the last line about it still serves.
func (l *waitLog) say(w wait, last loggedWait, now time.Time) loggedWait {
	if age := now.Sub(last.at); age < waitChangedAfter || w.Reason == last.Reason && age < waitRemindedAfter {
		return last
	}
	args := []any{"part", w.Part, "reason", w.Reason}
	if !w.Until.IsZero() {
		args = append(args, "until", w.Until.Local().Format(time.RFC3339))
	}
	l.log.Info("waiting", args...)
	return loggedWait{w, now}
}
