package pipeline

import (
	"time"

	"github.com/twg-io/twg/host/flow"
)

// manyStreams is where a source of files begins to hold new streams back until
// others are durable.
const manyStreams = 3072

// fileAge is how long the gating sink is left alone with a batch just now. A
// large file is not worth it while something waits for the receipt: the end of
// an outage or of a suspicion, a source, or a secondary's buffer.
func (p *Pipeline) fileAge() time.Duration {
	if p.cfg.FileAge == 0 || p.flow.failures > 0 || p.flow.stuck.Level() != flow.Moving || len(p.streams) >= manyStreams || p.wouldFloodALane() {
		return 0
	}
	return p.cfg.FileAge
}

// wouldFloodALane: secondaries get a file's records all at once, and shed what
// their buffers cannot take.
func (p *Pipeline) wouldFloodALane() bool {
	for i := range p.cfg.Secondaries {
		if p.out.unasked.charge > orDefault(p.cfg.Secondaries[i].Buffer, DefaultLaneBuffer)/2 {
			return true
		}
	}
	return false
}

// fillingFile reports that the sink owes no receipt yet for anything it has.
func (p *Pipeline) fillingFile() bool {
	o := &p.out
	return o.unasked.charge > 0 && time.Since(o.oldestUnasked()) < p.fileAge() && !o.owesFlush()
}
