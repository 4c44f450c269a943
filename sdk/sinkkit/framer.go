package sinkkit

import (
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Framer turns the stored rows of one stream into the batches of a Replay. For each
// interval that is held, call Begin, Add for its rows in order, and End. Call Flush
// after the last one.
type Framer struct {
	stream sdk.Stream
	limits sdk.Limits
	give   func(*sdk.Batch) error
	given  []sdk.Span

	from, next int64 // read, but not given yet
	build      frame.Builder
	index      int // of the stream in build
	ids, buf   []byte
}

// NewFramer cuts frames at limits. A batch is valid until give returns.
func NewFramer(stream sdk.Stream, limits sdk.Limits, give func(*sdk.Batch) error) *Framer {
	f := &Framer{stream: stream, limits: limits, give: give}
	f.index = f.build.Stream(stream)
	return f
}

// Switch is Flush, and goes on with another stream in the same memory. Call Begin next.
func (f *Framer) Switch(stream sdk.Stream) error {
	if err := f.Flush(); err != nil {
		return err
	}
	f.build.Reset()
	f.stream, f.index = stream, f.build.Stream(stream)
	return nil
}

// Begin starts an interval. One that joins the previous one shares a batch with it.
func (f *Framer) Begin(from int64) error {
	if from == f.next {
		return nil
	}
	err := f.Flush()
	f.from, f.next = from, from
	return err
}

// Add copies a record with its 16-byte id. One larger than a frame travels alone.
func (f *Framer) Add(rec *frame.Record, id []byte) error {
	if n := f.build.NumRecords(); n > 0 && (n >= f.limits.FrameRecords || f.build.Size()+SizeOf(rec) > f.limits.FrameBytes) {
		if err := f.Flush(); err != nil {
			return err
		}
	}
	f.build.Append(f.index, rec)
	f.ids, f.next = append(f.ids, id...), rec.Position+1
	return nil
}

// SizeOf is about what a record adds to a frame.
func SizeOf(r *frame.Record) int {
	n := len(r.Key) + len(r.Value) + 32
	for _, h := range r.Headers {
		n += len(h.Name) + len(h.Value) + 16
	}
	return n
}

// End says that the interval has no further rows below next.
func (f *Framer) End(next int64) { f.next = next }

// Flush gives what has been read, also if that is positions without a row.
func (f *Framer) Flush() error {
	if f.from >= f.next {
		return nil
	}
	span := sdk.Span{Stream: f.stream, From: f.from, Next: f.next}
	if err := f.send(span); err != nil {
		return err
	}
	f.note(span)
	f.build.Reset()
	f.index, f.ids, f.from = f.build.Stream(f.stream), f.ids[:0], f.next
	return nil
}

// Release is Flush, and frees the memory that was kept for the next batch.
func (f *Framer) Release() error {
	if err := f.Flush(); err != nil {
		return err
	}
	f.build, f.ids, f.buf = frame.Builder{}, nil, nil
	f.index = f.build.Stream(f.stream)
	return nil
}

func (f *Framer) send(span sdk.Span) (err error) {
	if f.buf, err = f.build.Encode(f.buf[:0]); err != nil {
		return err
	}
	v, err := frame.Open(f.buf)
	if err != nil {
		return err
	}
	return f.give(&sdk.Batch{Frame: v, IDs: f.ids, Spans: []sdk.Span{span}})
}

func (f *Framer) note(s sdk.Span) {
	if n := len(f.given); n > 0 && f.given[n-1].Next == s.From && f.given[n-1].Stream == s.Stream {
		f.given[n-1].Next = s.Next
		return
	}
	f.given = append(f.given, s)
}

// Given is what Replay returns: the spans of all batches so far, neighbours joined.
func (f *Framer) Given() []sdk.Span { return f.given }
