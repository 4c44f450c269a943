package lane

import (
	"context"

	"github.com/twg-io/twg/host/internal/sinksession"
)

// checkLoop runs Config.Check in the background, so that writes never wait for it.
func (l *Lane) checkLoop(ctx context.Context) {
	if l.cfg.Check == nil {
		return
	}
	for fails := 0; ; {
		err := l.Settle(ctx)
		if err == nil {
			err = l.cfg.Check(ctx)
		}
		wait := l.cfg.CheckEvery
		switch {
		case err == nil:
			fails = 0
		case ctx.Err() == nil:
			fails++
			wait = backoff.Delay(fails)
			l.log.Warn("could not ask the secondary what it holds; trying again", "error", err, "in", wait)
		}
		if !sinksession.Pause(ctx, wait) {
			return
		}
	}
}
