//go:build services

package sink

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/lockstep"
)

// The server's clock cannot be moved forward, so leases are moved back.
func TestInLockstepWithTheLedger(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s, db, runs := r.sink(), r.connect(), 0
	ses := r.open(s)
	write := func(b *sdk.Batch) sdk.OutcomeKind { return ses.answer(ses.send(b), 1)[0].Kind }
	pass := func(d time.Duration) {
		_, err := db.Exec(t.Context(), "update _twg.windows set lease_until = lease_until - $1::interval where lease_until > now()", d)
		r.fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		runs++
		lockstep.Run(t, lockstep.Subject{Store: s, Name: fmt.Sprint(runs), Write: write, Pass: pass})
	})
}
