package dial

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// slowNetwork takes six seconds for a dial, and keeps the far ends.
type slowNetwork chan net.Conn

func (s slowNetwork) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	select {
	case <-time.After(6 * time.Second):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	ours, theirs := net.Pipe()
	s <- theirs
	return ours, nil
}

func connects(t *testing.T, dial func(context.Context, string, string) (net.Conn, error), address string) bool {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	_, err := dial(ctx, "tcp", address)
	return err == nil
}

func TestADialThatIsTooSlowServesTheNextCaller(t *testing.T) {
	for _, pause := range []time.Duration{0, 3 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			dial := Lasting(make(slowNetwork, 2).dial)
			first := connects(t, dial, "a")
			<-time.After(pause)
			if second := connects(t, dial, "a"); first || !second {
				t.Errorf("after %v: first %t, second %t", pause, first, second)
			}
		})
	}
}

func TestALateConnectionThatNobodyWantsIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		far := make(slowNetwork, 2)
		dial := Lasting(far.dial)
		if connects(t, dial, "a") || connects(t, dial, "b") {
			t.Error("one address got the other's connection")
		}
		for range 2 {
			_, _ = io.ReadAll(<-far) // the bubble fails if that blocks for ever
		}
	})
}

func TestACancelledDialEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		far := make(slowNetwork, 1)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		_, err := Lasting(far.dial)(ctx, "tcp", "a")
		if <-time.After(time.Minute); err == nil || len(far) > 0 {
			t.Errorf("%v, and %d connections", err, len(far))
		}
	})
}
