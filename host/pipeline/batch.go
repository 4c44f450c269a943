package pipeline

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/sdk"
)

// onBatch takes a batch from the source through the budget and the gate to the sink.
func (p *Pipeline) onBatch(src *source, it *item) {
	if p.in.current() != src {
		it.batch.Release() // its credit ended with its source
		return
	}
	p.health.sampleQueue(p.out.queued())
	admitted := p.admit(src, it)
	spans, err := p.liveSpans(it)
	if err == nil && len(spans) > 0 && admitted {
		err = p.track(it, spans)
	}
	if err != nil {
		src.fail(protocolErrorOf("source", "%w", err))
	}
	if err != nil || len(spans) == 0 || !admitted {
		p.health.budget.release(it)
	}
}

// admit charges the budget for a batch, and fails the source if it had no credit.
func (p *Pipeline) admit(src *source, it *item) bool {
	if !p.health.budget.admit(it) {
		src.fail(protocolErrorOf("source", "a batch came without credit"))
		return false
	}
	src.delivered = true
	return true
}

// liveSpans returns the spans of current runs, with their epochs filled in, and
// gives up on the others. A stopping pipeline accepts none. An empty span only carries a
// cursor, which is of no use without a store.
func (p *Pipeline) liveSpans(it *item) ([]sdk.Span, error) {
	var live []sdk.Span
	now := time.Now()
	for i := range it.batch.Spans {
		s := &it.batch.Spans[i]
		st := p.assigned.ofRun(s.Run)
		if st == nil || p.stopping() || s.From == s.Next && p.store == nil {
			it.left[i] = nil
			continue
		}
		if st.key != s.Stream {
			return nil, fmt.Errorf("run %d belongs to %s, not to %s", s.Run, st.key, s.Stream)
		}
		s.Stream, s.Epoch = st.key, st.epoch // an equal name, so that the batch's copy can be freed
		p.health.budget.sampleExpansion(st.load, it.batch, s)
		st.ends.add(now, s.Next)
		live = append(live, *s)
	}
	return live, nil
}

// track registers a batch with the gate and sends it.
func (p *Pipeline) track(it *item, spans []sdk.Span) error {
	p.heldShare.earn(it.records, p.cfg.MaxHeldPercent)
	if o := it.oversize; o != nil && !p.holdOversize(it) {
		p.haltAtRecord(o.stream, o.position, p.whyTooLarge(it))
		p.health.budget.release(it)
		return nil
	}
	p.secondaries.share(it)
	it.id, it.arrived = p.out.nextItemID(), time.Now()
	if err := p.gate.Track(it.id, spans); err != nil {
		return err
	}
	p.out.add(it)
	return nil
}

func (p *Pipeline) onRunStarted(st *stream) {
	st.load = p.health.budget.Join()
	p.secondaries.beginStream(st.key, st.began)
	p.nextCommit = time.Time{} // a source may tell new streams by their having no commit
}

func (p *Pipeline) onRunsEnded(runs map[uint64]*stream) {
	var dropped, shelved []sdk.Stream
	for _, st := range runs {
		p.health.budget.Leave(st.load)
		if st.load = nil; st.shelved {
			shelved = append(shelved, st.key)
		} else {
			dropped = append(dropped, st.key)
		}
	}
	p.out.dropRuns(runs)
	p.secondaries.dropStreams(dropped)
	p.secondaries.shelveStreams(shelved)
}

// onCommitted also advances the lanes, since a frontier can move without a receipt:
// when the last run that its batch waited for ends.
func (p *Pipeline) onCommitted(c ackgate.Committable) {
	p.assigned.noteCommit(c)
	p.secondaries.advance(c.Stream(), c.Mark().Run, p.assigned)
}
