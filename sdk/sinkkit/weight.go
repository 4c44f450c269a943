package sinkkit

import "github.com/twg-io/twg/sdk"

// What a plugin keeps of an unanswered batch besides its payload, from heap profiles.
const batchBytes, spanBytes, refusalBytes = 1 << 10, 1 << 10, 128

// Weight is about the memory that b takes in a sink until it is answered. A topic with
// many partitions may bring a span for each record, which then outweighs the frame.
func Weight(b *sdk.Batch) int64 {
	n := b.Bytes() + batchBytes + int64(len(b.Spans))*spanBytes
	if b.Typed != nil {
		n += int64(len(b.Typed.Refused)) * refusalBytes
	}
	return n
}
