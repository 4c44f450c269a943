package source

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// A cut shows in the leader epoch of the last record that was read. A run that begins without a cursor
// at the end of its log has none, and may get none for days. So it fetches the batch below its start,
// and makes a cursor of that one's epoch. The batch may be gone or unreadable; the run then does without.

const (
	lookBackTries = 3
	// lookBackWithin bounds how long a run's lag is held back for the sake of its cursor.
	lookBackWithin = 15 * time.Second
)

// lookBack belongs to whoever holds the run.
type lookBack struct {
	tries int  // that are left
	due   bool // with the next request
	asked bool // by the last request
}

// hadNoRoom repeats a try without counting it. The run's turn to be first in a request comes.
func (b *lookBack) hadNoRoom() {
	if b.asked {
		b.tries, b.due = b.tries+1, true
	}
}

// wantLookBack prepares a new run. It holds back the lag, by which a host might stop before it has the cursor.
func (x *run) wantLookBack(now time.Time) {
	x.back.tries, x.lagFrom = lookBackTries, now.Add(lookBackWithin)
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

// planLookBack follows an ordinary answer without records.
func (r *reader) planLookBack(x *run, p *kmsg.FetchResponseTopicPartition) {
	switch {
	case len(x.epochs) > 0 || p.LastStableOffset != x.next:
	case x.back.tries > 0 && p.LogStartOffset < x.next:
		x.back.due = true
	default:
		r.table.releaseLag(x)
	}
}

// readBack takes the answer to a try, and leaves errors to the ordinary request.
// crowded: partitions before it in the request have taken room.
func (r *reader) readBack(x *run, p *kmsg.FetchResponseTopicPartition, crowded bool) (part, bool) {
	b, _, err := recordbatch.Read(p.RecordBatches)
	if err == nil && x.follows(&b) {
		return r.replaceEpochs(x, x.next, history{{b.LeaderEpoch, b.First}}), true
	}
	if crowded && p.ErrorCode == 0 && p.LastStableOffset == x.next {
		x.back.hadNoRoom()
	}
	return part{}, false
}

// follows reports whether b ends at the run's position, and has an epoch that can be true.
func (x *run) follows(b *recordbatch.Batch) bool {
	return b.First < x.next && b.Next == x.next && 0 <= b.LeaderEpoch && b.LeaderEpoch <= x.askedEpoch
}

func (t *table) releaseLag(x *run) {
	t.mu.Lock()
	defer t.mu.Unlock()
	x.lagFrom = time.Time{}
}

// holdsLag reports whether a run that has nothing to read is yet to send its cursor.
func (t *table) holdsLag(id uint64, end int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	x := t.runs[id]
	return x != nil && x.durable == end && t.now().Before(x.lagFrom)
}
