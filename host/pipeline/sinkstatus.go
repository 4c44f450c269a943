package pipeline

import (
	"time"

	"github.com/twg-io/twg/sdk"
)

// sinkHistory remembers how the gating sink's sessions have fared.
type sinkHistory struct {
	reached           bool
	restarts          int
	err               error // why the last session ended; nil while one is open
	failingSince      time.Time
	closedAt, retryAt time.Time
}

func (h *sinkHistory) opened() { h.reached, h.err, h.failingSince = true, nil, time.Time{} }

// answered reports that a session has opened or failed.
func (h *sinkHistory) answered() bool { return h.reached || h.restarts > 0 }

func (h *sinkHistory) restarted() { h.restarts++ }

func (h *sinkHistory) failed(err error, since time.Time) { h.err, h.failingSince = err, since }

// sinkTotals counts what the gating sink was sent and has made durable.
type sinkTotals struct {
	records, bytes           int64
	firstRecord, lastDurable time.Time
	measured                 Measured
}

func (t *sinkTotals) noteArrival(b *sdk.Batch) {
	if t.firstRecord.IsZero() && b.Frame.NumRecords() > 0 {
		t.firstRecord = time.Now()
	}
}

func (t *sinkTotals) addDurable(b *sdk.Batch, rows int) {
	t.lastDurable = time.Now()
	t.records += int64(rows)
	if n := b.Frame.NumRecords(); n > 0 {
		t.bytes += b.Bytes() * int64(rows) / int64(n)
	}
}

// sinkLoad is what a health check needs to know about outbound.
type sinkLoad struct {
	open, empty bool
	queued      int64
}

func (o *outbound) load() sinkLoad {
	return sinkLoad{open: o.isOpen(), empty: o.empty(), queued: o.queued()}
}

func (o *outbound) report(s *Status) {
	h, t := &o.history, &o.totals
	s.Records, s.Bytes, s.FirstRecord, s.LastDurable = t.records, t.bytes, t.firstRecord, t.lastDurable
	s.SinkOpen, s.SinkReached, s.SinkRestarts, s.SinkError = o.isOpen(), h.reached, h.restarts, h.err
	s.Observed.SinkSince, s.Observed.Measured, s.Observed.Batches = h.failingSince, t.measured, len(o.items)
	if !o.empty() {
		s.Observed.Oldest = o.items[0].arrived
	}
}

// maxItemsScanned keeps a status cheap when very many batches are waiting.
const maxItemsScanned = 4096

// oldestTimestamps returns the timestamp, in Unix milliseconds, of each run's oldest
// record that is not durable. It stops once it has found the given number of runs.
func (o *outbound) oldestTimestamps(runs int) map[uint64]int64 {
	out := make(map[uint64]int64, runs)
	for i, it := range o.items {
		if i == maxItemsScanned || len(out) == runs {
			break
		}
		for k, r := range it.rows {
			run := it.batch.Spans[k].Run
			if _, seen := out[run]; !seen && len(it.left[k]) > 0 && r.From < r.To {
				out[run] = it.batch.Frame.TimestampMS(r.From)
			}
		}
	}
	return out
}
