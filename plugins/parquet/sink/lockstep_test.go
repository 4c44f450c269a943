package sink

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/lockstep"
)

// lakeProcess is a sink with a session, which can be killed and started again.
type lakeProcess struct {
	t    *testing.T
	disk *disk.Mem
	ses  *session
}

func (p *lakeProcess) restart() sdk.RecoveryStore {
	p.stop()
	s := newSink(p.t, p.disk, `,"compression":"none"`)
	p.ses = openSession(p.t, s, sdk.GranularityBatch)
	return s
}

func (p *lakeProcess) stop() {
	if p.ses != nil {
		_ = p.ses.Close(p.t.Context()) // everything was answered
		p.disk.PowerCut(func(string) bool { return false })
	}
}

func (p *lakeProcess) write(b *sdk.Batch) sdk.OutcomeKind {
	seq := p.ses.write(b)
	p.ses.flush()
	return p.ses.outcome(seq)
}

func TestInLockstepWithTheLedger(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p := &lakeProcess{t: t, disk: disk.NewMem()}
		defer p.stop()
		lockstep.Run(rt, lockstep.Subject{Store: p.restart(), Reopen: p.restart, Write: p.write, WholeFiles: true})
	})
}
