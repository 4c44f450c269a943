package source

import (
	"sync"
	"time"
)

// subject names what is waited for. The host hears of one wait of each kind.
type subject struct {
	kind string
	of   partition // a broker has a number only
}

// The kinds of waits that a partition can have.
const (
	waitFetch       = "fetch"
	waitCommit      = "commit"
	waitTail        = "tail"
	waitTransaction = "transaction"
)

// waitQuota is a broker's.
const waitQuota = "quota"

// wait is why a subject does not move.
type wait struct {
	// cause tells one wait of a subject from the next. It must be comparable.
	cause  any
	reason string
	// grace is how long it is too ordinary to be told.
	grace time.Duration
	// Its end, if that is known: a time, or how long it lasts at most.
	until time.Time
	limit time.Duration
	// matters reports whether it still holds anything up; nil: always.
	matters func() bool

	since, seen time.Time
	times       int
}

// waits is all that the source waits for. The zero value is ready, and may be
// used from any goroutine.
type waits struct {
	mu  sync.Mutex
	all map[subject]wait
}

// forgetAfter ends a wait that was not noted again: nobody is trying any more.
const forgetAfter = time.Minute

// note begins or continues a wait, and returns how long and how often its
// cause has been seen.
func (ws *waits) note(s subject, w wait) (lasted time.Duration, times int) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	now := time.Now()
	w.since, w.seen, w.times = now, now, 1
	if old, ok := ws.all[s]; ok && old.cause == w.cause {
		w.since, w.times = old.since, old.times+1
	}
	if ws.all == nil {
		ws.all = make(map[subject]wait)
	}
	ws.all[s] = w
	return now.Sub(w.since), w.times
}

func (ws *waits) end(subjects ...subject) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, s := range subjects {
		delete(ws.all, s)
	}
}

func (ws *waits) has(s subject) bool {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	_, ok := ws.all[s]
	return ok
}

// ofKind includes the waits that are too young to be told.
func (ws *waits) ofKind(kind string) (list []wait) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for s, w := range ws.all {
		if s.kind == kind {
			list = append(list, w)
		}
	}
	return list
}

// byKind drops the waits that are over and returns those worth telling.
func (ws *waits) byKind() map[string][]wait {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	kinds := make(map[string][]wait)
	for s, w := range ws.all {
		switch {
		case time.Since(w.seen) > forgetAfter, w.matters != nil && !w.matters():
			delete(ws.all, s)
		case w.seen.Sub(w.since) >= w.grace:
			kinds[s.kind] = append(kinds[s.kind], w)
		}
	}
	return kinds
}
