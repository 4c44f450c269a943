package pipeline

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestWhatComesOnceKeepsItsRunWhenTheStoreFallsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(1, 300), &fakeSink{store: newStore()}
		runs := map[uint64]bool{}
		sink.script = func(w *fakeWriter, b *sdk.Batch) bool {
			runs[b.Spans[0].Run] = true
			if sink.batch == 10 {
				sink.store.rewind(part(0), 1)
				w.ses.Fail(errors.New("connection reset"))
			}
			return sink.batch == 10
		}
		cfg := storeConfig(topic, sink)
		cfg.SourceCaps.Origin = sdk.OriginNonReplayable
		p, err := run(t, cfg)
		if hole := sink.store.set(part(0)).FirstHole(); len(runs) != 1 || hole != 300 {
			t.Errorf("%d runs, whole up to %d", len(runs), hole)
		}
		if held := sink.store.set(part(0)); err != nil || p.Status().Alarms != 1 || len(held.Voids()) != 1 || held.Voids()[0].From != 1 {
			t.Errorf("%d alarms, voids %v: %v", p.Status().Alarms, held.Voids(), err)
		}
	})
}

type silentInventory struct{ sdk.Sink }

func (silentInventory) Held(ctx context.Context, _ []sdk.Stream) ([]sdk.StreamCoverage, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestSilentSecondariesShareOneWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := Secondary{Recovery: silentInventory{}, Caps: sdk.Capabilities{OwnCoverage: true}}
		s := &starter{env: &env{cfg: Config{ShutdownTimeout: 5 * time.Second}, log: slog.New(slog.DiscardHandler)}}
		began := time.Now()
		if held := s.heldByEach(t.Context(), []Secondary{silent, silent, {Caps: silent.Caps}}, []sdk.Stream{part(0)}); len(held) > 0 || time.Since(began) != time.Second/2 {
			t.Errorf("%v after %v", held, time.Since(began))
		}
	})
}
