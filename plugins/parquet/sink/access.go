package sink

import (
	"context"
	"errors"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/lanes"
)

// activity is something that can fail by itself. It reads "cannot … ./lake".
type activity string

const (
	opening      activity = "open"
	writing      activity = "write rows to"
	committing   activity = "commit to"
	reading      activity = "read the log in"
	replaying    activity = "replay rows from"
	pruning      activity = "prune"
	readingLanes activity = "read what secondaries hold from"
	writingLanes activity = "record what secondaries hold in"
)

// judge passes an activity's result through the list of passing errors.
func (s *Sink) judge(set Settings, a activity, err error) error {
	name := string(a) + " " + set.Dir
	if a == writing {
		return s.trouble.Judge(name, set.MaxFileAge, err)
	}
	return s.trouble.Judge(name, 0, err)
}

// withLog calls f with the log. Where old commits were removed meanwhile the
// log is opened again, and f is called again.
func withLog[T any](ctx context.Context, s *Sink, a activity, f func(*dirlog.Log) (T, error)) (none T, _ error) {
	for again := false; ; again = true {
		dir, set, err := s.open(ctx)
		if err != nil {
			return none, err
		}
		out, err := f(dir.Log)
		if err == nil || again || !errors.Is(err, dirlog.ErrMoved) {
			return out, s.judge(set, a, err)
		}
	}
}

// withLanes calls f with the store of the lanes besides raw.
func withLanes[T any](ctx context.Context, s *Sink, a activity, f func(*lanes.Store) (T, error)) (none T, _ error) {
	_, set, err := s.open(ctx) // makes the directory
	if err != nil {
		return none, err
	}
	s.mu.Lock()
	store := s.lanes
	s.mu.Unlock()
	out, err := f(store)
	return out, s.judge(set, a, err)
}

func (s *Sink) newLanes(path string) *lanes.Store {
	return lanes.New(func() (disk.Dir, error) {
		dir, err := s.dial(path, false)
		if err != nil {
			return nil, err
		}
		defer dir.Close()
		return dir.Sub(lanes.Dir)
	})
}
