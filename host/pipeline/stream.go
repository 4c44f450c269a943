package pipeline

import (
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// stream is one assignment of a stream, from Assigned until it is revoked, lost or
// assigned again. Each time reading starts or restarts, it gets a new run.
type stream struct {
	assignment sdk.Assignment // has the source's name for the stream
	key        sdk.Stream     // the store's name for it, which spans and rows carry

	starter  *starter  // the only one that may start it
	startErr error     // why the latest attempt failed
	strays   []uint64  // ended runs that the source may still have
	idle     time.Time // when reading stopped; zero while it is read

	run   uint64 // 0 until started
	began int64  // the first position of the latest run
	epoch sdk.Epoch
	held  coverage.Set // everything below began, and what was confirmed since
	load  *flow.Stream // estimates how much its records expand

	lastReceipt uint64 // the number, among all streams, of its latest durable outcome

	// end is the latest end that the source reported. target is the first one, which
	// defines "caught up". Both are -1 until then.
	end, target int64
	ends        endHistory
	ended       bool
	shelved     bool // revoked in good order by a source that gives it to no other host

	// base is the latest committed position. proof is one that can safely be
	// committed to show that the source still owns the stream. sent is the
	// latest run's last commit, whether or not it was answered.
	base, proof, sent ackgate.Committable
	hasBase, hasProof bool

	gap       *sdk.Gap
	successor sdk.Stream // the name to continue under after the log was truncated
	fences    []time.Time
	owners    []string // previous owners, for messages

	// The run and its position when progress was last sampled.
	sampledRun uint64
	sampledAt  int64
}

func (st *stream) noteEnd(end int64) {
	if st.gap != nil && st.gap.Cause == sdk.GapBegunAnew {
		return // it is about the old content, and must not become the new one's target
	}
	if end < st.end {
		st.ends.lower(end)
	}
	st.end = end
	st.ends.add(time.Now(), end)
	if st.target < 0 && st.successor == (sdk.Stream{}) { // else it may be from before the cut
		st.target = end
	}
}

// ownCommit is the newest position that this host committed since the stream
// was assigned.
func (st *stream) ownCommit() int64 {
	if !st.hasBase {
		return sdk.NoPosition
	}
	return st.base.Next()
}

// committed is the position that the source's server holds.
func (st *stream) committed() int64 {
	if st.hasBase {
		return st.base.Next()
	}
	return st.assignment.Committed
}

// holes counts the gaps below the highest position that the sink has confirmed.
func (st *stream) holes() int { return max(len(st.held.Held())-1, 0) }
