package source

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// A cut shows in the leader epoch of the last record that was read. A run that begins without a cursor
// at the end of its log has none, and may get none for days. So it fetches the batch below its start,
// and makes a cursor of that one's epoch. The batch may be gone or unreadable; the run then does without.
// A run whose last epoch lacks a landmark gets one in the same way.

const (
	lookBackTries = 3
	// quotaPatience is how long a quota may refuse every try. It is about three of Kafka's default
	// quota windows; a batch that exceeds what one of them allows is never sent.
	quotaPatience = 30 * time.Second
)

// lookBack belongs to whoever holds the run.
type lookBack struct {
	wanted         bool
	tries          int  // that are left
	due            bool // with the next request
	asked          bool // by the last request
	found          bool // and on its way to the sender
	atLeader       bool // see redirected
	throttledSince time.Time
}

// hadNoRoom repeats a try without counting it. The run's turn to be first in a request comes.
func (b *lookBack) hadNoRoom() {
	if b.asked {
		b.tries, b.due = b.tries+1, true
	}
}

// throttled does not count a try, as long as the quota lets some run's through.
func (b *lookBack) throttled(now, lastFound time.Time) {
	b.throttledSince = cmp.Or(b.throttledSince, now)
	if b.tries++; min(now.Sub(b.throttledSince), now.Sub(lastFound)) > quotaPatience {
		b.tries = 0
	}
}

// overQuota deals with a request that was refused whole. The first try may be to blame, so it goes to the back.
func (r *reader) overQuota(runs []*run) {
	tried := slices.DeleteFunc(slices.Clone(runs), func(x *run) bool { return !x.back.asked })
	for _, x := range tried {
		x.back.throttled(r.table.now(), time.UnixMilli(r.lookedBackMS.Load()))
		if len(x.epochs) > 0 { // a landmark alone is not worth holding up the other runs
			x.back.tries = 0
		}
	}
	if len(tried) > 0 {
		r.table.retryLater(tried[0], 0)
	}
}

// fetchOffset is for a request that is about to be sent. An ordinary one follows each
// try, so a batch that cannot be had holds up no record.
func (x *run) fetchOffset() int64 {
	if x.back.asked, x.back.due = x.back.due, false; !x.back.asked {
		return x.next
	}
	x.back.tries--
	return x.next - 1
}

// planLookBack follows an ordinary answer without records, which shows that the log continues the run.
func (r *reader) planLookBack(x *run, p *kmsg.FetchResponseTopicPartition) {
	switch {
	case p.LastStableOffset > x.next:
		x.back.atLeader = false
	case x.back.found, x.fromFollower() && p.HighWatermark < x.next:
	case !x.back.wanted || p.LogStartOffset >= x.next || p.LastStableOffset < x.next:
		r.releaseLag(x)
	case x.back.tries > 0:
		if x.back.due = true; r.events.Limits().DropsCursors {
			r.releaseLag(x)
		}
	default:
		x.back.wanted = false
		r.warn("the last batch cannot be fetched, so a truncation or restore before the next record could go unnoticed", "", "partition", x.partition().String(), "position", x.next)
		r.releaseLag(x)
	}
}

// readBack takes the answer to a try, and leaves errors to the ordinary request.
// crowded: partitions before it in the request have taken room.
func (r *reader) readBack(x *run, p *kmsg.FetchResponseTopicPartition, crowded bool) (part, bool) {
	b, _, err := recordbatch.Read(p.RecordBatches)
	if err == nil && x.follows(&b) {
		r.lookedBackMS.Store(r.table.now().UnixMilli())
		return r.learnFrom(x, &b, p)
	}
	if crowded && p.ErrorCode == 0 && p.LastStableOffset == x.next {
		x.back.hadNoRoom()
	}
	return part{}, false
}

// learnFrom makes a cursor of the last batch, unless that tells nothing new.
func (r *reader) learnFrom(x *run, b *recordbatch.Batch, p *kmsg.FetchResponseTopicPartition) (part, bool) {
	epochs, marks := x.epochs, x.landmarksBelow(x.next)
	if len(epochs) == 0 {
		epochs = history{{b.LeaderEpoch, b.First}}
	}
	if m, _ := r.landmarkIn(p.RecordBatches, max(b.First, epochs[len(epochs)-1].from)); m != nil && b.LeaderEpoch == epochs.last() {
		marks = marks.with(*m)
	} else if len(x.epochs) > 0 {
		x.back.wanted = false
		return part{}, false
	}
	cursor := r.replaceEpochs(x, x.next, epochs)
	cursor.past.landmarks, x.back.found = marks, true
	r.noteTransaction(x, p)
	return cursor, true
}

// follows reports whether b ends at the run's position, and has an epoch that can be true.
func (x *run) follows(b *recordbatch.Batch) bool {
	return b.First < x.next && b.Next == x.next && 0 <= b.LeaderEpoch && b.LeaderEpoch <= x.askedEpoch
}
