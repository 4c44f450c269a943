package pipeline

import (
	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
)

const (
	// The overheads estimate what the host keeps besides a frame's bytes: per batch,
	// per span after the first, and per row (its id). They add up when a trickle of
	// records arrives in many small frames during an outage, or when many partitions
	// put many spans into each frame.
	itemOverhead, spanOverhead, rowOverhead = 2 << 10, 768, 16
	// frameOverhead is how much larger than its only record a frame may be.
	frameOverhead = 64 << 10
)

// budget applies the memory budget to batches.
type budget struct{ *flow.Admission }

func newBudget(cfg *Config) budget {
	return budget{flow.NewAdmission(flow.AdmissionConfig{
		Budget: cfg.MemoryBudget, Overdraft: int64(max(cfg.Limits.FrameBytes, cfg.Limits.MaxRecordBytes)) + frameOverhead,
		ItemOverhead: itemOverhead, SpanOverhead: spanOverhead, RowOverhead: rowOverhead,
		RecordSize: cfg.FlowControl.RecordSize, WarmUp: cfg.FlowControl.WarmUp,
	})}
}

// charge returns what a batch costs. It is safe to call from any goroutine.
func (bu budget) charge(b *sdk.Batch) int64 { return bu.Charge(b.Bytes(), b.NumRows(), len(b.Spans)) }

// admit charges for an item and reports whether the source had credit for it.
func (bu budget) admit(it *item) bool {
	it.bytes, it.records = it.batch.Bytes(), it.batch.Frame.NumRecords()
	verdict := bu.Receive(it.bytes, it.records, len(it.batch.Spans))
	if verdict == flow.Oversized && it.oversize == nil {
		it.oversize = largest(it.batch.Frame)
	}
	return verdict != flow.Uncalled
}

// release frees an item's memory and refunds its charge.
func (bu budget) release(it *item) {
	if it.batch == nil {
		return
	}
	bu.Release(it.bytes, it.records, len(it.batch.Spans))
	it.batch.Release()
	it.batch = nil
}

// sampleExpansion records how much budget one fetched byte of a span took: the
// frame's overhead times the compression ratio that the source reports.
func (bu budget) sampleExpansion(load *flow.Stream, b *sdk.Batch, s *sdk.Span) {
	if !flow.Guarded {
		return
	}
	r := float64(bu.Charge(b.Bytes(), b.Frame.NumRecords(), len(b.Spans))) / float64(b.Bytes())
	if s.CompressedBytes > 0 && s.ExpandedBytes > s.CompressedBytes {
		r *= float64(s.ExpandedBytes) / float64(s.CompressedBytes)
	}
	bu.Sample(load, r)
}

// fraction returns bytes as a part of the whole budget.
func (bu budget) fraction(bytes int64) float64 { return float64(bytes) / float64(bu.Budget()) }
