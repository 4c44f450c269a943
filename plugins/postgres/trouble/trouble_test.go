package trouble

import (
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/sdk"
)

func TestPatience(t *testing.T) {
	denied, full := &pgconn.PgError{Code: "42501"}, &pgconn.PgError{Code: "53100"}
	const never = -1
	for name, c := range map[string]struct {
		patience, every time.Duration
		results         []error // in turn
		fatalAt         int
	}{
		"a refusal lasts":        {5 * time.Minute, 30 * time.Second, []error{denied}, 11},
		"no limit":               {0, 30 * time.Second, []error{denied}, never},
		"an outage lasts":        {time.Minute, 30 * time.Second, []error{full, io.EOF}, never},
		"it works in between":    {time.Minute, 30 * time.Second, []error{denied, denied, nil}, never},
		"refusals are far apart": {time.Minute, time.Hour, []error{denied}, never},
		"another server is down": {time.Minute, 30 * time.Second, []error{errors.Join(denied, &net.OpError{Err: io.EOF})}, never},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker, got := New("test", c.patience), never
			defer tracker.Done()
			for i := 0; i < 100 && got == never; i++ {
				if sdk.KindOf(tracker.Wait(c.results[i%len(c.results)])) == sdk.KindFatal {
					got = i
				}
				time.Sleep(c.every)
			}
			if got != c.fatalAt {
				t.Errorf("%s: fatal at attempt %d, want %d", name, got, c.fatalAt)
			}
		})
	}
}
