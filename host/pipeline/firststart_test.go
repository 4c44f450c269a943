package pipeline

import (
	"testing"
	"testing/synctest"

	"github.com/twg-io/twg/sdk"
)

func TestStartAtZeroIsRecordedUnlessItCannotChange(t *testing.T) {
	for name, c := range map[string]struct {
		at         sdk.StartAt
		keepsStart bool
		voids      int
	}{
		"earliest of a log":  {sdk.StartEarliest, false, 1},
		"earliest of a file": {sdk.StartEarliest, true, 0},
		"latest of a file":   {sdk.StartLatest, true, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink := newTopic(1, 0), &fakeSink{store: newStore()}
				topic.initial = c.at
				cfg := config(topic, sink)
				cfg.SourceCaps.KeepsStart = c.keepsStart
				_, err := run(t, cfg)
				if got := sink.store.set(part(0)).Voids(); err != nil || len(got) != c.voids {
					t.Errorf("voids %v, want %d; error %v", got, c.voids, err)
				}
			})
		})
	}
}
