package plugintest

import (
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func drains(c sdk.Capabilities) bool { return c.Drains }

// sourceDrain cannot tell what had reached the source, so the next process may deliver the rest.
func sourceDrain(r *sourceRig) {
	m, recs := r.join(), plain(0, 1000)
	s, run := m.starve(recs)
	answer := m.beginDrain()
	m.grant(1 << 30)
	must(<-answer, "drain")
	must(m.commit(s, run, m.position(run)), "commit after Drained")
	n := m.stopDrained(s)
	m.receives(s, recs[:min(n, len(recs))])
	next := r.join()
	next.assignment(s)
	next.grant(1 << 30)
	next.start(s, m.position(run))
	next.receives(s, recs[n:])
}

func sourceDrainStop(r *sourceRig) {
	m := r.join()
	m.starve(plain(0, 1000))
	m.beginDrain()
	m.close()
}

// starve starts a run that has credit for only the first frame of recs.
func (m *member) starve(recs []frame.Record) (s sdk.Stream, run uint64) {
	s = m.streams()[0]
	m.r.produce(s, recs)
	run = m.start(s, 0)
	m.grant(1)
	m.await("first frame", func() bool { return m.batches > 0 })
	return s, run
}

// beginDrain leaves the source a moment in which to answer too early.
func (m *member) beginDrain() <-chan error {
	answer := make(chan error, 1)
	go func() {
		ctx, cancel := soon()
		defer cancel()
		err := m.reader.(sdk.Drainer).Drain(ctx)
		m.set(func() { m.over = true })
		answer <- err
	}()
	m.within(quiet, func() bool { return m.over })
	return answer
}

// stopDrained returns how many rows of s have come.
func (m *member) stopDrained(s sdk.Stream) (rows int) {
	if m.within(quiet, func() bool { return m.tooLate > 0 }) {
		failf("a batch came after Drained")
	}
	m.close()
	m.get(func() { rows = len(m.rows[s]) })
	return rows
}
