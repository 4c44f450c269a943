package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// slowStore takes its time to prune, and has one lane.
type slowStore struct {
	sdk.RecoveryStore
	takes time.Duration
	lane  *coverage.Set
}

func (*slowStore) Streams(context.Context) ([]sdk.Stream, error) { return nil, nil }

func (s *slowStore) Coverage(context.Context, string, []sdk.Stream) ([]sdk.StreamCoverage, error) {
	return []sdk.StreamCoverage{{Stream: numbersStream, Set: s.lane}}, nil
}

func (s *slowStore) Prune(ctx context.Context, _ []sdk.Prune, _ bool) ([]sdk.Pruned, error) {
	select {
	case <-time.After(s.takes):
		return nil, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func TestAPruneWatchesItsSecondaries(t *testing.T) {
	const lost = `sink "a" lost rows during the prune`
	for name, c := range map[string]struct {
		takes, ends time.Duration
		keeps       int64 // of 100 positions, of which 50 are pruned
		silence     error
		says        string
	}{
		"emptied during a long one":  {takes: time.Hour, ends: time.Second, says: lost},
		"emptied during a short one": {takes: time.Millisecond, ends: time.Millisecond, says: lost},
		"lost what raw keeps":        {takes: time.Minute, ends: time.Minute, keeps: 50, says: "<nil>"},
		"silent":                     {takes: time.Minute, ends: time.Minute, keeps: 100, silence: errors.New("down"), says: "<nil> it is not known"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			if said := pruneBeside(t, c.takes, c.keeps, c.silence); !strings.Contains(said, c.says) || time.Since(began) != c.ends {
				t.Errorf("%s: after %v: %s", name, time.Since(began), said)
			}
		})
	}
}

// pruneBeside returns the error and the warnings of a prune whose secondary shows fewer positions when it is asked again.
func pruneBeside(t *testing.T, takes time.Duration, keeps int64, silence error) string {
	all, log := laneSet(coverage.Interval{Next: 100}), &strings.Builder{}
	store := &slowStore{takes: takes, lane: all}
	check := func(context.Context) (int64, error) {
		store.lane = laneSet(coverage.Interval{Next: keeps})
		return 0, silence
	}
	f := &storeFile{checkedFile: &checkedFile{config: &config.Config{}}, log: slog.New(slog.NewTextHandler(log, nil))}
	p := &checkedPipeline{Pipeline: &config.Pipeline{Name: "p"}, sinks: []checkedSink{{Sink: &config.Sink{Name: "raw", Role: config.SinkPrimaryRaw}}}}
	q := &inquiry{f: f, p: p, store: store, view: store, lanes: []string{"a"}, checks: []recovery.Check{check}}
	_, err := (&rawPruneCmd{}).prune(t.Context(), q, stands(all, sdk.StreamCoverage{Set: all}), []sdk.Prune{{Stream: numbersStream, Below: 50}})
	_, warning, _ := strings.Cut(log.String(), `msg="`)
	return fmt.Sprint(err, " ", warning)
}
