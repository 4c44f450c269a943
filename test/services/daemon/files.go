package daemon

import (
	"context"
	"os"
	"time"
)

// tailBytes is how much of a log an error shows.
const tailBytes = 3000

// pollEvery is how often readiness is tried.
const pollEvery = 50 * time.Millisecond

// Tail returns the end of a log.
func Tail(path string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	return string(b[max(0, len(b)-tailBytes):])
}

func pause(ctx context.Context) {
	t := time.NewTimer(pollEvery)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
