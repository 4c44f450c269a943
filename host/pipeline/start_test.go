package pipeline

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
)

func TestOnlyAStartThatIsTriedAgainSaysSo(t *testing.T) {
	for retries := range 3 {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			failed := make(chan struct{}, 100)
			cfg := config(newTopic(1, 3), &fakeSink{store: newStore(), onAcquired: func() error {
				failed <- struct{}{}
				return errors.New("connection reset")
			}})
			cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			_, stop := launch(t, cfg)
			for range 1 + retries {
				<-failed
			}
			synctest.Wait()
			stop()
			if strings.Count(log.String(), "start failed; trying again") != retries {
				t.Errorf("after %d retries:\n%s", retries, &log)
			}
		})
	}
}

func TestASourceIsToldWhetherItsCursorsAreStored(t *testing.T) {
	for _, stores := range []bool{true, false} {
		cfg := config(newTopic(1, 0), &fakeSink{store: newStore()})
		cfg.SinkCaps.OffsetStore = stores
		if drops := (&events{p: New(cfg)}).Limits().DropsCursors; drops == stores {
			t.Errorf("offset store: %t, drops cursors: %t", stores, drops)
		}
	}
}
