package grace

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestLastCallsShareOnePeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := Begin(t.Context(), time.Second)
		cancel()
		began := time.Now()
		<-ctx.Done()
		<-Detach(ctx).Done()
		<-Detach(Detach(ctx)).Done()
		if took := time.Since(began); took != time.Second {
			t.Errorf("the last calls took %s, want 1s", took)
		}
	})
}

func TestDetachWithoutPeriod(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Detach(ctx).Err(); err != nil {
		t.Error(err)
	}
}
