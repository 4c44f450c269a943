package pipeline

import (
	"cmp"
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// ofRun returns a run's stream, or nil if the run has ended.
func (a *assignments) ofRun(run uint64) *stream { return a.byRun[run] }

// ofRuns leaves out the runs that have ended.
func (a *assignments) ofRuns(runs []uint64) (streams []*stream) {
	for _, run := range runs {
		if st := a.byRun[run]; st != nil {
			streams = append(streams, st)
		}
	}
	return streams
}

func (a *assignments) isRunning(run uint64) bool { return a.byRun[run] != nil }

func (a *assignments) runCount() int { return len(a.byRun) }

func (a *assignments) newRun() uint64 {
	a.lastRun++
	return a.lastRun
}

// beginRun registers a new run of st with the gate and returns its start position.
func (a *assignments) beginRun(st *stream, name sdk.Stream, position int64, epoch sdk.Epoch) (ackgate.Committable, error) {
	st.run, st.began, st.epoch, st.ended = a.newRun(), position, epoch, false
	committed := st.committed()
	if st.successor != (sdk.Stream{}) {
		committed = sdk.NoPosition // whatever the server holds is the predecessor's
	}
	c, err := a.gate.Start(st.run, name, position, committed, a.cfg.granularity(name))
	if err != nil {
		return c, err
	}
	if offsetstore.Succeeds(name, st.key) { // the committed position and the ends belong to its predecessor
		st.hasBase, st.ends = false, endHistory{}
	}
	a.rekey(st, name)
	a.byRun[st.run] = st
	st.proof, st.sent, st.hasProof = c, c, true
	st.held = coverage.Set{}
	st.held.AddHeld(coverage.Interval{Next: position})
	a.runStarted(st)
	return c, nil
}

// endRuns ends the streams' runs, or the attempts to start one, but not their assignments.
// One call for many is far cheaper than one for each, since it visits all that is in flight.
func (a *assignments) endRuns(streams ...*stream) {
	ended := map[uint64]*stream{}
	for _, st := range streams {
		if st.starter = nil; st.run != 0 {
			a.gate.Forget(st.run)
			delete(a.byRun, st.run)
			ended[st.run] = st
		}
	}
	if len(ended) > 0 {
		a.runsEnded(ended)
	}
	for _, st := range ended {
		st.strays = append(st.strays, st.run)
		st.run, st.idle = 0, cmp.Or(st.idle, time.Now())
	}
}

// restart ends a stream's run and starts a new one.
func (a *assignments) restart(st *stream, prove bool) { a.restartAfter(st, prove, nil) }

// restartAfter is restart, delayed until ready is closed unless ready is nil.
func (a *assignments) restartAfter(st *stream, prove bool, ready <-chan struct{}) {
	run := st.run
	a.endRuns(st)
	src := a.source()
	if !src.isOpen() {
		return // the next source assigns it again
	}
	a.wg.Go(func() {
		_ = src.drop(run) // stops its batches early; the starter makes sure of it
		if ready != nil {
			select {
			case <-ready:
			case <-src.life.Done():
			}
		}
		a.box.post(func() {
			if a.isCurrent(st) && a.source() == src && !a.stopping() {
				a.start(src, []*stream{st}, prove)
			}
		})
	})
}

// pauseForSchema stops reading a stream that waits for a schema, whose records would
// otherwise fill the budget of all streams. It starts again once the schema is there.
func (a *assignments) pauseForSchema(o *sdk.Outcome) {
	st, fetch := a.byRun[o.Run], a.cfg.Tables.Waiting(o.Stream)
	if st == nil || fetch == nil || a.cfg.SourceCaps.Origin != sdk.OriginReplayable {
		return
	}
	st.startErr = fetch
	st.forgetCut()
	a.restartAfter(st, true, fetch.Done()) // the source may lose the stream meanwhile
}
