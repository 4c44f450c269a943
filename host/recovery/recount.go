package recovery

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

// restPerCount keeps counting cheap where many streams are behind: the pause is so many
// times as long as the last count took, up to a minute.
const restPerCount = 20

// staleAfter is how long counts may fail or hang before the backlog is unknown.
const staleAfter = 30 * time.Second

var errUncounted = errors.New("raw's store does not say what is missing")

// Backlog returns the most recently computed backlog.
func (r *Worker) Backlog() Backlog {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.backlog
	b.Unreached = b.Unreached && b.Rebuilt == 0
	if !r.askedAt.IsZero() && time.Since(r.askedAt) >= staleAfter {
		b.At, b.Err = time.Time{}, cmp.Or(b.Err, errUncounted)
	}
	return b
}

// Recount reads the backlog, which is unknown if that fails. It is safe to call from any goroutine.
func (r *Worker) Recount(ctx context.Context) error {
	err := r.recount(ctx, nil)
	if err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.backlog.At = time.Time{}
	}
	return err
}

func (r *Worker) beginCount() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	r.askedAt = cmp.Or(r.askedAt, now)
	return now
}

func (r *Worker) recount(ctx context.Context, streams []sdk.Stream) error {
	began := r.beginCount()
	known, err := Read(ctx, r.cfg.Store, r.cfg.Lane, streams)
	if err == nil {
		r.setBacklog(Add(known), began)
	}
	return err
}

// keepCounting follows what the live lane sheds and other hosts rebuild until the next
// plan, which may be hours away.
func (r *Worker) keepCounting(ctx context.Context, streams []sdk.Stream) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for rest := recordEvery; sinksession.PauseOrStop(ctx, r.cfg.Stop, rest); {
			began := time.Now()
			_ = r.recount(ctx, streams) // Backlog tells of a store that keeps failing
			rest = min(max(recordEvery, restPerCount*time.Since(began)), time.Minute)
		}
	})
	return func() { cancel(); wg.Wait() }
}

// setBacklog takes a count that began at the given time, unless a later one has overtaken it.
func (r *Worker) setBacklog(b Backlog, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if old := r.backlog; !at.Before(old.At) {
		b.Rebuilt, b.SetAside, b.Err, b.Unreached, b.At = old.Rebuilt, old.SetAside, old.Err, old.Unreached, at
		r.backlog, r.askedAt = b, time.Time{}
	}
}
