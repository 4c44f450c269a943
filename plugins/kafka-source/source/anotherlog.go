package source

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twg-io/twg/sdk"
)

// A log's leader epochs only rise. They fall if the topic is created anew or the brokers are
// restored from a snapshot, and then say nothing about where the two logs part.

// staleLeaderFor is how long a deposed leader is expected to go on answering.
const staleLeaderFor = 10 * time.Second

// mayBeRecreated reports whether the cut that x's leader reports may be the end of a new topic.
// A broker that lost its last writes looks the same; reading it whole only repeats records.
func (x *run) mayBeRecreated() bool {
	return x.topicID == [16]byte{} && x.askedEpoch >= 0 && x.askedEpoch <= x.epochs.last()
}

// withinBounds deals with a position that the leader calls out of range although its log, which
// begins at from, reaches there. It says so if it does not know the epoch that was read last.
func (r *reader) withinBounds(x *run, from int64) (part, bool) {
	now := r.table.now()
	x.refusedSince = cmp.Or(x.refusedSince, now)
	switch {
	case x.askedEpoch < 0 || x.askedEpoch >= x.epochs.last() || now.Sub(x.refusedSince) < r.patienceForLeader(x):
		r.fetchAgain(x, kerr.OffsetOutOfRange)
		return part{}, false
	case x.next == from: // all of the log is still to be read
		return r.forgetEpochs(x, x.next), true
	}
	return r.anotherLog(x)
}

// patienceForLeader is long where a topic id rules out a new topic, the likeliest cause.
func (r *reader) patienceForLeader(x *run) time.Duration {
	if x.topicID == [16]byte{} {
		return staleLeaderFor
	}
	return max(staleLeaderFor, r.set.RetryTimeout)
}

// anotherLog reports a gap that makes all of the log new.
func (r *reader) anotherLog(x *run) (part, bool) {
	return r.gapAt(x, 0, sdk.GapOutOfRange, "its leader epochs do not continue those that were read, as when a topic is created anew or a broker has lost data")
}
