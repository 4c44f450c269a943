package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// busySource gets new records for stream 1 during each commit, so that the next is always due.
type busySource struct{ *fakeSource }

type busyReader struct{ *fakeReader }

func (s busySource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	_, err := s.fakeSource.Open(ctx, ev)
	return busyReader{s.reader()}, err
}

func (r busyReader) Commit(ctx context.Context, marks []sdk.Mark) []error {
	r.topic.change(func() { r.topic.ends[part(1)]++ })
	pause(ctx, 250*time.Millisecond)
	return r.fakeReader.Commit(ctx, marks)
}

func TestCatchingUpEndsWhileRecordsKeepComing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, began := newTopic(2, 30), time.Now()
		cfg := config(topic, &fakeSink{store: newStore()})
		cfg.Source = busySource{cfg.Source.(*fakeSource)}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := New(cfg).Run(ctx); err != nil || time.Since(began) > 2*time.Second || topic.committedAt(part(1)) < 30 {
			t.Errorf("ended after %v at %d, with %v", time.Since(began), topic.committedAt(part(1)), err)
		}
	})
}

func TestARevokeEndsWhileOtherStreamsAreCommitted(t *testing.T) {
	var source busySource
	following(t, func(cfg *Config, _ *fakeTopic, _ *fakeSink) {
		source.fakeSource = cfg.Source.(*fakeSource)
		cfg.Source = source
	}, func(_ *Pipeline, topic *fakeTopic, _ *fakeSink) {
		r, began := source.reader(), time.Now()
		err := r.ev.Revoking(r.ctx, []uint64{r.runOf(part(0))}, began.Add(time.Minute))
		if err != nil || time.Since(began) > time.Second || topic.committedAt(part(0)) != 30 {
			t.Errorf("ended after %v at %d, with %v", time.Since(began), topic.committedAt(part(0)), err)
		}
	})
}

// deafSource delivers records, and then its commits fail, each after a while.
type deafSource struct {
	*fakeSource
	takes time.Duration
}

type deafReader struct {
	*fakeReader
	takes time.Duration
}

func (s deafSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	_, err := s.fakeSource.Open(ctx, ev)
	return deafReader{s.reader(), s.takes}, err
}

func (r deafReader) Commit(ctx context.Context, marks []sdk.Mark) []error {
	if marks[0].Next == 0 {
		return r.fakeReader.Commit(ctx, marks)
	}
	pause(ctx, r.takes)
	return slices.Repeat([]error{errors.New("no broker")}, len(marks))
}

func TestAStopWhileTheSourceTakesNoCommit(t *testing.T) {
	const warning, failure = "has not taken the last commit", "before the source had answered a commit"
	for name, c := range map[string]struct {
		granularity           sdk.Granularity
		takes, stopAt, within time.Duration
		says                  string
	}{
		"refused for long":     {takes: 0, stopAt: time.Minute, within: time.Second, says: warning},
		"silent for long":      {takes: time.Hour, stopAt: 10 * time.Second, within: time.Second, says: warning},
		"silent just now":      {takes: time.Hour, stopAt: time.Second, within: commitPatience + time.Second, says: warning},
		"records would repeat": {sdk.GranularityRecord, time.Hour, time.Second, 20 * time.Second, failure},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			cfg, began := config(newTopic(1, 30), &fakeSink{store: newStore()}), time.Now()
			cfg.Source, cfg.SourceCaps.CostlyCommits = deafSource{cfg.Source.(*fakeSource), c.takes}, true
			cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			cfg.Granularity = cmp.Or(c.granularity, cfg.Granularity)
			err := stopAfter(t, c.stopAt, cfg)
			took := time.Since(began) - c.stopAt
			if took > c.within || (err != nil) != (c.says == failure) || !strings.Contains(fmt.Sprint(&log, err), c.says) {
				t.Errorf("%s: ended after %v with %v\n%s", name, took, err, &log)
			}
		})
	}
}
