package pipeline

import (
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// oversize identifies a record that is too large to admit.
type oversize struct {
	stream   sdk.Stream
	position int64
	bytes    int
}

// whyTooLarge names the limit that the item's oversize record exceeds.
func (e *env) whyTooLarge(it *item) string {
	if limit := e.cfg.Limits.MaxRecordBytes; it.oversize.bytes > limit {
		return fmt.Sprintf("it has %d bytes, more than max_record_bytes = %d; raise the limit, or", it.oversize.bytes, limit)
	}
	return fmt.Sprintf("it is the largest of a frame of %d bytes, more than can be granted now; raise memory_budget, or max_record_bytes, which bounds a frame too, or", it.batch.Bytes())
}

// findOversize looks for a record above the limit. Only a frame above it can
// hold one.
func findOversize(v frame.View, limit int) *oversize {
	if v.Len() <= limit {
		return nil
	}
	for i := range v.NumRecords() {
		if n := recordSize(v, i); n > limit {
			return &oversize{v.Stream(v.StreamIndex(i)), v.Position(i), n}
		}
	}
	return nil
}

// largest returns the frame's largest record, or nil if the frame is empty.
func largest(v frame.View) *oversize {
	var out *oversize
	for i := range v.NumRecords() {
		if n := recordSize(v, i); out == nil || n > out.bytes {
			out = &oversize{v.Stream(v.StreamIndex(i)), v.Position(i), n}
		}
	}
	return out
}

// recordSize is the total size of a record's key, value and headers.
func recordSize(v frame.View, i int) int {
	n := len(v.Key(i)) + len(v.Value(i))
	from, to := v.Headers(i)
	for h := from; h < to; h++ {
		n += len(v.HeaderName(h)) + len(v.HeaderValue(h))
	}
	return n
}
