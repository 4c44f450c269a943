package pipeline

import (
	"context"
	"time"

	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
)

// A failover takes a secondary's latest rows, and only a write would notice it. So one that
// has fallen idle is checked like the gating sink, until its regular checks are as frequent.
// Watching its connection would miss a server that falls silent, and wake one that suspends itself.

// restPerCheck keeps these checks to a hundredth of the time, since each reads all streams.
const restPerCheck = 100

// startRechecks leaves out sinks that write files, which have no standby.
func (sec *secondaries) startRechecks(ctx context.Context) {
	for i, s := range sec.cfg.Secondaries {
		if check := sec.checks[s.Name]; check != nil && !s.Caps.HoldsUntilClose {
			sec.wg.Go(func() { sec.recheckWhileIdle(ctx, i, check) })
		}
	}
}

func (sec *secondaries) recheckWhileIdle(ctx context.Context, i int, check recovery.Check) {
	var pace recheckPace
	for pause(ctx, firstIdleCheck) {
		if !pace.tick(sec.delivered(i)) {
			continue
		}
		began := time.Now()
		_, err := check(ctx)
		if err != nil { // routine where idle connections are closed; the regular check warns
			sec.log.Debug("check what the secondary holds", "sink", sec.cfg.Secondaries[i].Name, "error", err)
		}
		if sdk.KindOf(err) != sdk.KindRetryable {
			pace.checked(time.Since(began))
		}
	}
}

// delivered grows whenever this host writes to secondary i.
func (sec *secondaries) delivered(i int) (n int64) {
	if i < len(sec.lanes) {
		n = sec.lanes[i].Status().Delivered
	}
	for _, w := range sec.workers {
		if w.lane == sec.cfg.Secondaries[i].Name {
			n += w.Backlog().Rebuilt
		}
	}
	return n
}

// recheckPace is an idlePace that begins with a write, rests after slow checks, and ends.
type recheckPace struct {
	idlePace
	took, rest time.Duration // of the last check
}

func (p *recheckPace) tick(delivered int64) bool {
	p.rest -= firstIdleCheck
	return p.idlePace.tick(uint64(delivered)) && delivered > 0 && p.due < 2*recovery.CheckEvery && p.rest <= 0
}

// checked goes by the quicker of two checks, because one may have waited for a connection.
func (p *recheckPace) checked(took time.Duration) {
	p.idlePace.checked()
	p.took, p.rest = took, min(restPerCheck*min(took, p.took), recovery.CheckEvery)
}
