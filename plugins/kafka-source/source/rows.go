package source

import (
	"context"
	"fmt"
	"slices"
	"unsafe"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// What a row, a header and a stream take in a frame besides their bytes, about.
const (
	rowOverhead    = 32
	headerOverhead = 12
	streamOverhead = 32
)

// maxRecord is the largest record, key, value and headers, in bytes, that is
// offered to the host. It judges smaller ones itself; a larger one may not fit
// the 256 MiB of a message.
const maxRecord = 240 << 20

// rows adds a batch's records, from the run's position on.
func (s *sender) rows(ctx context.Context, r *run, b *recordbatch.Batch) error {
	compressed := int64(b.Len / b.Records)
	kind := frame.TimestampCreate
	if b.LogAppendTime() {
		kind = frame.TimestampAppend
	}
	unmarked := r.sentPast().lacksLandmark()
	for rec := s.records.Next(); rec != nil; rec = s.records.Next() {
		if rec.Offset < r.sent {
			continue
		}
		size := s.take(rec, kind)
		if size > s.maxRecord {
			return unreadable(r, rec.Offset+1, fmt.Errorf("the record at offset %d has %d bytes, more than the %d that can be handed over", rec.Offset, size, s.maxRecord))
		}
		if unmarked {
			r.noteLandmark(rec)
			unmarked = false
		}
		if err := s.add(ctx, r, size, compressed); err != nil {
			return err
		}
	}
	return nil
}

// take puts a record into s.rec and returns its size. Like the rest of it, header
// names stay where they are until the builder copies them.
func (s *sender) take(rec *recordbatch.Record, kind frame.TimestampKind) int {
	r, size := &s.rec, len(rec.Key)+len(rec.Value)
	r.Position, r.TimestampMS, r.TimestampKind, r.Key, r.Value, r.Headers = rec.Offset, rec.TimestampMS, kind, rec.Key, rec.Value, r.Headers[:0]
	for _, h := range rec.Headers {
		r.Headers = append(r.Headers, frame.Header{Name: unsafe.String(unsafe.SliceData(h.Name), len(h.Name)), Value: h.Value})
		size += len(h.Name) + len(h.Value)
	}
	return size
}

// add appends s.rec to the frame, after sending what leaves no room for it.
func (s *sender) add(ctx context.Context, r *run, size int, compressed int64) error {
	weight := size + rowOverhead + headerOverhead*len(s.rec.Headers)
	n := s.builder.NumRecords()
	if n > 0 && (n >= s.limits.FrameRecords || s.bytes+weight > s.limits.FrameBytes) {
		if err := s.flush(ctx); err != nil {
			return err
		}
	}
	span, err := s.span(ctx, r)
	if err != nil {
		return err
	}
	s.builder.Append(s.builder.Stream(r.stream), &s.rec)
	s.bytes += weight
	r.sent = s.rec.Position + 1
	span.Next = r.sent
	span.CompressedBytes += compressed
	span.ExpandedBytes += int64(size)
	return nil
}

// extend moves the run's span up to next, over positions that have no row.
func (s *sender) extend(ctx context.Context, r *run, next int64) error {
	if next <= r.sent {
		return nil
	}
	span, err := s.span(ctx, r)
	if err != nil {
		return err
	}
	r.sent = next
	span.Next = next
	return nil
}

// span returns the run's span in the frame. A frame has one span a stream,
// and its rows lie together: what has to come later goes into the next frame.
func (s *sender) span(ctx context.Context, r *run) (*sdk.Span, error) {
	if n := len(s.runs); n > 0 && s.runs[n-1] == r {
		s.takeCursor(r)
		return &s.spans[n-1], nil
	}
	if slices.ContainsFunc(s.runs, func(o *run) bool { return o.stream == r.stream }) {
		if err := s.flush(ctx); err != nil {
			return nil, err
		}
	}
	s.bytes += streamOverhead + len(r.stream.Cluster) + len(r.stream.Topic) + len(r.stream.Incarnation)
	s.runs = append(s.runs, r)
	s.spans = append(s.spans, sdk.Span{Stream: r.stream, From: r.sent, Next: r.sent, Run: r.id})
	s.takeCursor(r)
	return &s.spans[len(s.spans)-1], nil
}

func (s *sender) takeCursor(r *run) {
	if r.cursor != nil {
		r.cursorFrom = r.cursor.Position + 1
		s.cursors, r.cursor = append(s.cursors, *r.cursor), nil
	}
}
