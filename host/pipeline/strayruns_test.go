package pipeline

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// strictSource refuses a commit while the stream has another run, as real sources do.
func strictSource(topic *fakeTopic) *ownedSource {
	src := &ownedSource{fakeSource: fakeSource{topic: topic}}
	src.refuseCommit = func(m sdk.Mark) error {
		if src.reader().hasOther(m) {
			return errGone
		}
		return nil
	}
	return src
}

func fenceFirstRecord(sink *fakeSink) {
	sink.onRecord = func() {
		e := sink.store.raw(part(0)).Epoch
		e.Number++
		sink.store.book(part(0), ledger.Delta{Epoch: e})
		sink.onRecord = nil
	}
}

func fenceFirstBatch(sink *fakeSink) {
	sink.script = func(*fakeWriter, *sdk.Batch) bool {
		if sink.batch == 1 {
			sink.Acquire(context.Background(), "another host", []sdk.Stream{part(0)})
		}
		return false
	}
}

func overtakeStart(withdrawn ...sdk.Stream) func(*Config, *ownedSource, *fakeSink) {
	return func(cfg *Config, src *ownedSource, _ *fakeSink) {
		cfg.SinkCaps = sdk.Capabilities{Durable: true}
		src.refuseStart = func([]sdk.Start) error {
			src.refuseStart = nil
			sdk.Withdraw(src.reader().ev, withdrawn)
			return src.reader().ev.Assigned(context.Background(), []sdk.Assignment{{Stream: part(0), Committed: sdk.NoPosition, Initial: sdk.StartEarliest}})
		}
	}
}

func TestStrayRunDoesNotCostItsStream(t *testing.T) {
	errTimeout := errors.New("no answer")
	for name, arrange := range map[string]func(*Config, *ownedSource, *fakeSink){
		"a start fails halfway": func(_ *Config, src *ownedSource, sink *fakeSink) {
			src.topic.starts[part(0)] = 10
			fenceFirstRecord(sink)
			sink.hold = true
			calls := 0
			src.refuseStart = func([]sdk.Start) error {
				calls++
				return map[int]error{1: errGone, 3: errTimeout}[calls]
			}
		},
		"a drop fails": func(_ *Config, src *ownedSource, sink *fakeSink) {
			fenceFirstBatch(sink)
			var calls atomic.Int32
			src.refuseDrop = func([]uint64) error {
				if calls.Add(1) < 4 {
					return errTimeout
				}
				return nil
			}
		},
		"drops work but always report an error": func(_ *Config, src *ownedSource, sink *fakeSink) {
			fenceFirstBatch(sink)
			src.refuseDrop = func(runs []uint64) error {
				return errors.Join(src.reader().Drop(context.Background(), runs), errTimeout)
			}
		},
		"a start arrives after the next assignment": overtakeStart(),
		"the same with a withdrawal in between":     overtakeStart(part(0)),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink := newTopic(2, 30), &fakeSink{store: newStore()}
				cfg, src := config(topic, sink), strictSource(topic)
				cfg.Source = src
				arrange(&cfg, src, sink)
				if err := runFor(t, cfg, time.Minute); err != nil {
					t.Fatal(err)
				}
				wantAll(t, topic, sink.store)
			})
		})
	}
}
