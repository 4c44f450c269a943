package pipeline

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func refusing(stream sdk.Stream, err error) func([]sdk.Query) error {
	return func(qs []sdk.Query) error {
		if slices.ContainsFunc(qs, func(q sdk.Query) bool { return q.Stream == stream }) {
			return err
		}
		return nil
	}
}

func TestOneStreamDoesNotHoldUpTheOthers(t *testing.T) {
	for name, cause := range map[string]error{"deleted": errors.New("no such topic"), "revoked": errGone} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink, bad := newTopic(3, 30), &fakeSink{store: newStore()}, sdk.Stream{Topic: "bad"}
				topic.ends[bad] = 30
				cfg := config(topic, sink)
				cfg.Source = &ownedSource{fakeSource: fakeSource{topic: topic}, resolveErr: refusing(bad, cause)}
				if err := runFor(t, cfg, time.Minute); err != nil {
					t.Fatal(err)
				}
				wantOneEpochEach(t, topic, sink.store)
				delete(topic.ends, bad)
				wantAll(t, topic, sink.store)
			})
		})
	}
}

func TestPartitionThatIsLeftOutStartsLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink, back := newTopic(3, 30), &fakeSink{store: newStore()}, time.Now().Add(time.Minute)
		cfg := config(topic, sink)
		cfg.Source = &ownedSource{fakeSource: fakeSource{topic: topic}, unanswered: func(q sdk.Query) bool {
			return q.Stream == part(1) && time.Now().Before(back)
		}}
		time.AfterFunc(10*time.Second, func() {
			for p, want := range []int64{30, sdk.NoPosition, 30} {
				if got := topic.committedAt(part(p)); got != want {
					t.Errorf("after ten seconds, partition %d is committed at %d, want %d", p, got, want)
				}
			}
		})
		if err := New(cfg).Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantAll(t, topic, sink.store)
		wantOneEpochEach(t, topic, sink.store)
	})
}

func TestKnownPositionDoesNotWaitForAnUnknownOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(2, 30), &fakeSink{store: newStore()}
		sink.store.hold(part(0), coverage.Interval{Next: 10})
		cfg := config(topic, sink)
		cfg.Source = &ownedSource{fakeSource: fakeSource{topic: topic}, resolveErr: refusing(part(1), errors.New("no leader"))}
		if err := runFor(t, cfg, time.Minute); err != nil {
			t.Fatal(err)
		}
		if got := sink.store.raw(part(0)).Set.FirstHole(); got != 30 {
			t.Errorf("stored up to %d, want 30", got)
		}
		wantOneEpochEach(t, topic, sink.store)
	})
}

func wantOneEpochEach(t *testing.T, topic *fakeTopic, store *fakeStore) {
	t.Helper()
	for stream := range topic.ends {
		if n := store.raw(stream).Epoch.Number; n != 1 {
			t.Errorf("%s was acquired %d times", stream, n)
		}
	}
}

func TestRefusedProofStillCountsAfterASplit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(2, 30), &fakeSink{store: newStore()}
		topic.starts[part(0)] = 10
		sink.store.hold(part(1), coverage.Interval{Next: 10})
		fenceFirstRecord(sink)
		cfg := config(topic, sink)
		cfg.Source = &ownedSource{fakeSource: fakeSource{topic: topic}, refuseCommit: func(m sdk.Mark) error {
			return map[sdk.Stream]error{part(1): errGone}[m.Stream]
		}}
		if err := runFor(t, cfg, time.Minute); err != nil {
			t.Fatal(err)
		}
		if n := sink.store.raw(part(1)).Epoch.Number; n != 1 {
			t.Errorf("the stream of another host was acquired %d times", n)
		}
		delete(topic.ends, part(1))
		wantAll(t, topic, sink.store)
	})
}

func TestFailingSinkNeitherSplitsNorCostsStreams(t *testing.T) {
	for _, kind := range []sdk.Kind{sdk.KindRetryable, sdk.KindFenced} {
		synctest.Test(t, func(t *testing.T) {
			const failures = 6
			topic, sink, calls := newTopic(1, 30), &fakeSink{store: newStore()}, 0
			topic.ends[sdk.Stream{Topic: "other"}] = 30
			sink.onAcquired = func() error {
				if calls++; calls <= failures {
					return sdk.Errorf(kind, "acquire", "not now")
				}
				return nil
			}
			if err := runFor(t, config(topic, sink), time.Minute); err != nil || calls != failures+1 {
				t.Errorf("%s: %d calls of Acquire, error %v", kind, calls, err)
			}
			wantAll(t, topic, sink.store)
		})
	}
}
