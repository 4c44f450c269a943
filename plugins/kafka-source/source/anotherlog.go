package source

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twg-io/twg/sdk"
)

// Without topic ids, a topic that is created anew begins again at leader epoch 0. Within one
// log, epochs only rise, and only a later leader than theirs takes records back.

// staleLeaderFor is how long a deposed leader may go on answering.
const staleLeaderFor = 10 * time.Second

// lacksLaterLeader reports whether nothing but another log, or a deposed leader, can explain
// that x's leader does not continue what was read.
func (x *run) lacksLaterLeader() bool {
	return x.topicID == [16]byte{} && x.askedEpoch >= 0 && x.askedEpoch <= x.epochs.last()
}

// withinBounds deals with a position that the leader calls out of range although its log
// reaches there. It says so if it does not know the epoch that was read last.
func (r *reader) withinBounds(x *run) (part, bool) {
	now := r.table.now()
	if x.refusedSince = cmp.Or(x.refusedSince, now); x.lacksLaterLeader() && now.Sub(x.refusedSince) >= staleLeaderFor {
		return r.anotherLog(x)
	}
	r.fetchAgain(x, kerr.OffsetOutOfRange)
	return part{}, false
}

// anotherLog reports a gap that makes all of the log new.
func (r *reader) anotherLog(x *run) (part, bool) {
	return r.gapAt(x, 0, sdk.GapOutOfRange, "its leader epochs show another log, such as that of a topic that was created anew")
}
