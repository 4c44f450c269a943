package pipeline

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyAStartThatIsTriedAgainSaysSo(t *testing.T) {
	for untilStop, want := range map[time.Duration]bool{time.Millisecond: false, time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			failed := make(chan struct{}, 100)
			cfg := config(newTopic(1, 3), &fakeSink{store: newStore(), onAcquired: func() error {
				failed <- struct{}{}
				return errors.New("connection reset")
			}})
			cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			_, stop := launch(t, cfg)
			<-failed
			time.Sleep(untilStop)
			stop()
			if strings.Contains(log.String(), "start failed; trying again") != want {
				t.Errorf("stopped %v after the failure:\n%s", untilStop, &log)
			}
		})
	}
}
