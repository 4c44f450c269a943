package pipeline

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestAStopSaysWhatItLeavesAndWaitsFor(t *testing.T) {
	const leaves, waits = "does not wait for a sink that is away", "waits for a secondary to open or answer"
	for name, c := range map[string]struct {
		rawDown, secondarySilent bool
	}{
		"all is well":             {},
		"raw is away":             {rawDown: true},
		"the secondary is silent": {secondarySilent: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			topic, raw, table := newTopic(1, 3), newFakeRaw(), newFakeTable(false)
			if c.secondarySilent {
				table.script = silence
			}
			cfg := behindRaw(topic, raw, table, table.tables(t, everyTenth, 100), RoleBoth)
			if c.rawDown {
				sink := &fakeSink{store: newStore()}
				sink.script = func(w *fakeWriter, _ *sdk.Batch) bool {
					w.ses.Fail(errors.New("connection reset"))
					return true
				}
				cfg = config(topic, sink)
			}
			cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			_, stop := launch(t, cfg)
			time.Sleep(5 * time.Second)
			stop()
			if said := log.String(); strings.Contains(said, leaves) != c.rawDown || strings.Contains(said, waits) != c.secondarySilent {
				t.Errorf("%s:\n%s", name, said)
			}
		})
	}
}
