package sink

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
)

const (
	// healEvery is how long the leftovers of somebody else's merge that died may stay. Where
	// looking is slow, it gets one part in healShare of the time, but comes once a minute.
	healEvery = 10 * time.Second
	healShare = 200
	// mergeGrace is how long a session's end waits for a merge.
	mergeGrace = 2 * time.Second
)

// upkeep looks after the directory beside a session. Its failures stop no writing.
type upkeep struct {
	dir  merge.Directory
	path string
	opt  merge.Options
	// every is the number of commits between merges; 0: never.
	every uint64

	commits  chan struct{} // something was committed; closed after the last
	mergedAt uint64
	failing  bool // healing does, and the log has said so
}

func newUpkeep(ctx context.Context, dir merge.Directory, set Settings, opt rawfile.Options) *upkeep {
	u := &upkeep{dir: dir, path: set.Dir, every: uint64(set.MergeAfterFiles), commits: make(chan struct{}, 1),
		opt: merge.Options{Options: opt, MaxRows: int64(set.MaxFileRows), MaxBytes: int64(set.MaxFileBytes), Thrifty: true}}
	u.heal(ctx)
	if u.every > 0 {
		u.mergedAt, _ = dir.MergedUpTo() // at worst the first merge comes early
	}
	return u
}

// beside runs the upkeep for as long as work does, which calls committed.
func (u *upkeep) beside(work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		own, stop := context.WithCancel(ctx)
		defer stop()
		var wg sync.WaitGroup
		wg.Go(func() { u.run(own) })
		err := work(ctx)
		if close(u.commits); err != nil {
			stop()
		}
		defer time.AfterFunc(mergeGrace, stop).Stop()
		wg.Wait()
		return err
	}
}

func (u *upkeep) committed() {
	select {
	case u.commits <- struct{}{}:
	default:
	}
}

func (u *upkeep) run(ctx context.Context) {
	next := time.NewTimer(healEvery)
	defer next.Stop()
	for ctx.Err() == nil {
		select {
		case _, more := <-u.commits:
			if !more {
				return
			}
			u.mergeIfDue(ctx)
		case <-next.C:
			began := time.Now()
			u.heal(ctx)
			next.Reset(min(max(healEvery, healShare*time.Since(began)), time.Minute))
		}
	}
}

func (u *upkeep) heal(ctx context.Context) {
	removed, err := u.dir.Heal(ctx)
	if removed > 0 {
		slog.Info("removed files whose rows are in a merged file", "dir", u.path, "files", removed)
	}
	if err != nil && !u.failing && ctx.Err() == nil {
		slog.Warn("cannot check the directory for what an interrupted merge has left", "dir", u.path, "error", err)
	}
	u.failing = err != nil
}

func (u *upkeep) mergeIfDue(ctx context.Context) {
	if u.every == 0 {
		return
	}
	last := u.dir.Log.Links().Last()
	if last < u.mergedAt+u.every {
		return
	}
	u.mergedAt = last
	if _, err := u.dir.Merge(ctx, u.opt); err != nil && !errors.Is(err, parts.ErrBusy) && ctx.Err() == nil {
		slog.Warn("cannot merge small files; writing goes on, and merging is tried again later", "dir", u.path, "error", err)
	}
}
