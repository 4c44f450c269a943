package pipeline

import (
	"context"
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
