package pipeline

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

// assignments owns the streams that the source has assigned to this host, and their
// runs: starts, revokes, gaps and fences.
type assignments struct {
	*env
	assignmentHooks
	gate    *ackgate.Gate
	commits *committer // a start may have to commit, and a revoke waits for commits
	lanes   laneCoverage

	streams map[sdk.Stream]*stream // by the source's name
	byKey   map[sdk.Stream]*stream // by the store's name
	byRun   map[uint64]*stream
	strays  map[sdk.Stream][]uint64 // of streams between two assignments
	lastRun uint64
	revokes []*revoke
	gapped  []*stream
	past    *pastStreams

	witnesses witnesses
	receipts  uint64 // durable outcomes so far

	droppedAt      time.Time // when an assignment last ended
	endsReportedAt time.Time // when the source last said where streams end

	// starting is held by the active starter. It guards the rest, whose streams
	// have the store's names.
	starting chan struct{}
	acquired *pastEpochs
	begun    map[sdk.Stream]bool // as a member of a group
	resumed  map[string]bool     // cohorts that were begun by commits which the group has lost
}

// assignmentHooks connect assignments to the other owners. They run on the loop.
type assignmentHooks struct {
	source     func() *source // the current one, or nil
	runStarted func(*stream)
	runsEnded  func(map[uint64]*stream)
}

// laneCoverage is what starts and revokes need from secondaries, off the loop.
type laneCoverage interface {
	laneNames() []string
	letGo(lane int, floors []sdk.CoverageRecord) []sdk.CoverageRecord
	recordCoverage(context.Context)
}

func newAssignments(e *env, gate *ackgate.Gate, commits *committer, lanes laneCoverage, hooks assignmentHooks) *assignments {
	return &assignments{
		env: e, assignmentHooks: hooks, gate: gate, commits: commits, lanes: lanes,
		streams: map[sdk.Stream]*stream{}, byKey: map[sdk.Stream]*stream{}, byRun: map[uint64]*stream{}, lastRun: sinksession.RandomID(),
		strays: map[sdk.Stream][]uint64{}, begun: map[sdk.Stream]bool{}, resumed: map[string]bool{},
		starting: make(chan struct{}, 1), acquired: newPastEpochs(), witnesses: witnesses{}, past: newPastStreams(&e.cfg),
	}
}

func (a *assignments) count() int { return len(a.streams) }

func (a *assignments) allStarted() bool { return a.runCount() == a.count() }

// isCurrent reports whether st has been neither dropped nor assigned again.
func (a *assignments) isCurrent(st *stream) bool { return a.streams[st.assignment.Stream] == st }

// awaitsReceipts reports whether a revoke or a gap is waiting for batches in flight.
func (a *assignments) awaitsReceipts() bool { return len(a.revokes) > 0 || len(a.gapped) > 0 }

// add accepts newly assigned streams and starts them.
func (a *assignments) add(src *source, as []sdk.Assignment) {
	if a.stopping() {
		return
	}
	streams := make([]*stream, len(as))
	for i, next := range as {
		if old := a.streams[next.Stream]; old != nil {
			a.dropKeepingStrays(old)
		}
		streams[i] = &stream{key: next.Stream, assignment: next, strays: a.strays[next.Stream], began: sdk.NoPosition, idle: time.Now(), end: -1, target: -1}
		delete(a.strays, next.Stream)
		a.past.noteAssigned(next.Stream)
		a.streams[next.Stream], a.byKey[next.Stream] = streams[i], streams[i]
	}
	a.start(src, streams, false)
}

// drop ends assignments. The gate forgets their runs before anything new is
// acquired, and nothing of those runs is sent again.
func (a *assignments) drop(streams ...*stream) {
	a.endRuns(streams...)
	for _, st := range streams {
		if a.isCurrent(st) {
			delete(a.streams, st.assignment.Stream)
			a.droppedAt = time.Now()
			a.past.noteDropped(st)
		}
		a.unkey(st)
	}
}

func (a *assignments) dropAll() {
	a.drop(slices.Collect(maps.Values(a.streams))...)
	clear(a.strays)
}

func (a *assignments) dropUnstarted() {
	for _, st := range a.streams {
		if st.run == 0 {
			a.drop(st)
		}
	}
}

func (a *assignments) dropLost(runs []uint64) {
	lost := a.ofRuns(runs)
	for _, st := range lost {
		a.log.Warn("stream lost", "stream", st.key.String())
	}
	a.drop(lost...)
}

func (a *assignments) dropWithdrawn(names []sdk.Stream) {
	var streams []*stream
	for _, name := range names {
		if st := a.streams[name]; st != nil {
			streams = append(streams, st)
		}
	}
	a.dropKeepingStrays(streams...)
}

const msgGivenUp = "the source no longer has the stream"

// giveUp drops a stream that the source no longer has. It is assigned again if the
// source gets it back.
func (a *assignments) giveUp(st *stream, err error) {
	a.log.Info(msgGivenUp, "stream", st.assignment.Stream.String(), "error", err)
	a.drop(st)
}

// giveUpRun gives up the stream of a run that the source refused to start.
func (a *assignments) giveUpRun(run uint64, err error) {
	if st := a.byRun[run]; st != nil {
		a.giveUp(st, err)
	}
}

func (a *assignments) unkey(st *stream) {
	if a.byKey[st.key] == st {
		delete(a.byKey, st.key)
	}
}

// rekey files a stream under the store's name for it.
func (a *assignments) rekey(st *stream, name sdk.Stream) {
	a.unkey(st)
	st.key, st.successor = name, sdk.Stream{}
	a.byKey[name] = st
}
