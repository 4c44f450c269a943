package serve

import (
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/stats"

	"github.com/twg-io/twg/sdk"
)

func TestAWaitingPluginIsNotIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gone, began := make(chan string), time.Now()
		l := startLifetime(func(reason string) { gone <- reason }, func() bool { return false })
		l.connect()
		session := l.TagRPC(t.Context(), &stats.RPCTagInfo{FullMethodName: "/twg.v1.Sink/Run"})
		l.HandleRPC(session, &stats.Begin{})
		sdk.Waiting(sdk.Wait{Key: "disk"})
		l.HandleRPC(session, &stats.End{})
		time.AfterFunc(time.Minute, func() { sdk.DoneWaiting("disk") })
		if reason := <-gone; reason != idle || time.Since(began).Truncate(time.Minute) != time.Minute {
			t.Errorf("ended after %s: %s", time.Since(began), reason)
		}
	})
}
