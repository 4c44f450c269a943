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
				for stream := range topic.ends {
					if n := sink.store.raw(stream).Epoch.Number; n != 1 {
						t.Errorf("%s was acquired %d times", stream, n)
					}
				}
				delete(topic.ends, bad)
				wantAll(t, topic, sink.store)
			})
		})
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
