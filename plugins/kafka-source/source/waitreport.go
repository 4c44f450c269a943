package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

func oldestWait(list []wait) wait {
	return slices.MinFunc(list, func(a, b wait) int { return a.since.Compare(b.since) })
}

// summarize lets the oldest wait of a kind speak for all.
func summarize(kind string, list []wait) sdk.Wait {
	oldest := oldestWait(list)
	w := sdk.Wait{Key: kind, Reason: oldest.reason}
	if len(list) > 1 {
		w.Reason += fmt.Sprintf("; %d more like it", len(list)-1)
	}
	if until := cmp.Or(oldest.until, oldest.since.Add(oldest.limit)); until.After(time.Now()) {
		w.Until = until
	}
	return w
}

// waitListener hears of waits: sdk.Waiting and sdk.DoneWaiting.
type waitListener struct {
	waiting func(sdk.Wait)
	done    func(key string)
}

const reportWaitsEvery = 250 * time.Millisecond

// report tells the listener what has changed, until ctx ends.
func (ws *waits) report(ctx context.Context, to waitListener) {
	told := make(map[string]toldWait)
	for pause(ctx, reportWaitsEvery) {
		to.update(told, ws.byKind())
	}
	to.update(told, nil)
}

// toldWait is what the host has heard of a kind, and when that wait began.
type toldWait struct {
	sdk.Wait
	since time.Time
}

// maxOverlap bounds how much older than the oldest open transaction their wait looks. Those of
// several producers can overlap for ever, and must not pass for one that hangs.
const maxOverlap = time.Minute

func (t toldWait) isOver(now []wait) bool {
	return now == nil || t.Key == waitTransaction && oldestWait(now).since.Sub(t.since) > maxOverlap
}

func (l waitListener) update(told map[string]toldWait, now map[string][]wait) {
	for kind, t := range told {
		if t.isOver(now[kind]) {
			delete(told, kind)
			l.done(kind)
		}
	}
	for kind, list := range now {
		if w := summarize(kind, list); w != told[kind].Wait {
			told[kind] = toldWait{w, cmp.Or(told[kind].since, oldestWait(list).since)}
			l.waiting(w)
		}
	}
}
