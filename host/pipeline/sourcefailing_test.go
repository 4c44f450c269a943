package pipeline

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// A source that opens and gives nothing before it fails again has failed since
// the first time.
func TestObserveSourceThatGivesNothing(t *testing.T) {
	var src *fakeSource
	following(t, func(c *Config, _ *fakeTopic, _ *fakeSink) { src = c.Source.(*fakeSource) }, func(p *Pipeline, topic *fakeTopic, _ *fakeSink) {
		for _, c := range []struct {
			what  string
			after time.Duration
			grows int64
			want  time.Duration
		}{
			{"it has given records", 0, 0, 0},
			{"nothing since", 5 * time.Second, 0, 5 * time.Second},
			{"nothing since, once more", 5 * time.Second, 0, 10 * time.Second},
			{"it has given a record", 5 * time.Second, 1, 0},
			{"it was well for long", 2 * time.Minute, 0, 0},
		} {
			topic.mu.Lock()
			topic.ends[part(0)] += c.grows
			topic.mu.Unlock()
			time.Sleep(c.after)
			p.Status() // as whoever asks for its health does
			src.reader().ev.Fail(errors.New("it broke"))
			synctest.Wait()
			if got := time.Since(p.Status().Observed.SourceSince); got != c.want {
				t.Errorf("%s: failing for %s, want %s", c.what, got, c.want)
			}
		}
	})
}

// A source that opens before it has reached anybody, and then fails, is failing
// all the while.
func TestObserveSourceThatOpensInVain(t *testing.T) {
	following(t, func(c *Config, _ *fakeTopic, _ *fakeSink) { c.Source = vainSource{c.Source} }, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		if o := p.Status().Observed; !o.SourceOpen || o.SourceError != nil {
			t.Errorf("at first: %+v", o)
		}
		time.Sleep(30 * time.Second)
		for range 100 {
			time.Sleep(time.Second)
			o := p.Status().Observed
			if o.SourceError == nil || o.SourceError.Error() != "nobody answered" || time.Since(o.SourceSince) < time.Second {
				t.Fatalf("later: %+v", o)
			}
		}
	})
}

// vainSource fails 30 s after it was opened.
type vainSource struct{ sdk.Source }

func (s vainSource) Open(_ context.Context, ev sdk.Events) (sdk.Reader, error) {
	r := &fakeReader{topic: newTopic(0, 0), ev: ev}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.wg.Go(func() {
		if pause(r.ctx, 29*time.Second) {
			ev.Fail(errors.New("nobody answered"))
		}
	})
	return r, nil
}
