package source

import (
	"context"
	"time"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// linger is how long after one frame the next waits for more rows to travel with.
const linger = 4 * time.Millisecond

// sender turns chunks into batches, in the order in which they come. One
// goroutine owns it.
type sender struct {
	table  *table
	events sdk.Events
	limits sdk.Limits
	// maxRecord bounds a record, in bytes.
	maxRecord int
	settle    func(context.Context, *run)

	expand  *recordbatch.Decompressor
	records recordbatch.Reader
	aborted recordbatch.Aborted

	builder frame.Builder
	rec     frame.Record
	spans   []sdk.Span
	runs    []*run // of spans
	cursors []sdk.Cursor
	bytes   int // about what the builder holds
	sentAt  time.Time
	buffers buffers
}

// run sends what comes over chunks until ctx ends or sending fails.
func (s *sender) run(ctx context.Context, chunks <-chan chunk) {
	defer s.expand.Close()
	for {
		c, err := s.next(ctx, chunks)
		if err == nil {
			err = s.chunk(ctx, c)
		}
		if err != nil {
			s.fail(ctx, err)
			return
		}
	}
}

// next waits for a chunk, and meanwhile sends what is built once that is due.
func (s *sender) next(ctx context.Context, chunks <-chan chunk) (chunk, error) {
	for due := s.due(); ; due = nil {
		select {
		case c := <-chunks:
			return c, nil
		case <-due:
			if err := s.flush(ctx); err != nil {
				return chunk{}, err
			}
		case <-ctx.Done():
			return chunk{}, ctx.Err()
		}
	}
}

// due counts from the last frame, so that rows after a pause go at once, and a
// steady trickle cannot put theirs off.
func (s *sender) due() <-chan time.Time {
	if len(s.spans) == 0 {
		return nil
	}
	return time.After(time.Until(s.sentAt.Add(linger)))
}

func (s *sender) chunk(ctx context.Context, c chunk) error {
	for i := range c.parts {
		p := &c.parts[i]
		if s.table.isOver(p.run) {
			continue
		}
		if err := s.part(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (s *sender) part(ctx context.Context, p *part) error {
	if p.halt != nil {
		return p.halt
	}
	if p.gap != nil {
		err := s.flush(ctx)
		if err == nil && !s.table.isOver(p.run) {
			s.events.Gap(*p.gap)
		}
		return err
	}
	if p.past != nil {
		return s.cursor(ctx, p)
	}
	s.aborted.Reset()
	for _, a := range p.aborted {
		s.aborted.Add(a.ProducerID, a.FirstOffset)
	}
	in := p.batches
	for len(in) > 0 {
		b, rest, err := recordbatch.Split(in)
		if err != nil {
			return unreadable(p.run, p.run.sent+1, err)
		}
		if err := s.batch(ctx, p.run, &b); err != nil {
			return err
		}
		in = rest
	}
	return s.extend(ctx, p.run, p.next)
}

// cursor sends a part's epochs, with an empty span if need be. That none are known can wait for the next span.
func (s *sender) cursor(ctx context.Context, p *part) error {
	p.run.notePast(*p.past, p.run.sent)
	if len(p.past.epochs) == 0 {
		return s.extend(ctx, p.run, p.next)
	}
	_, err := s.span(ctx, p.run)
	return err
}

// batch adds a record batch's rows to the frame.
func (s *sender) batch(ctx context.Context, r *run, b *recordbatch.Batch) error {
	if b.Next <= r.sent {
		return nil
	}
	s.note(r, b)
	if b.Records > 0 && !s.aborted.Hides(b) {
		payload, err := s.expand.Expand(b)
		if err != nil {
			return unreadable(r, b.Next, err)
		}
		s.records.Reset(b, payload)
		if err := s.payload(ctx, r, b); err != nil {
			return err
		}
	}
	return s.extend(ctx, r, b.Next)
}

// note makes a cursor where the leader epoch changes, and where it is seen
// first. It goes with the span that has the position.
func (s *sender) note(r *run, b *recordbatch.Batch) {
	if p, at := r.sentPast(), max(b.First, r.sent); b.LeaderEpoch > p.epochs.last() {
		r.notePast(past{p.epochs.with(b.LeaderEpoch, at), p.landmarks}, at)
	}
}

// noteLandmark makes a cursor for a record that is about to be sent or passed.
func (r *run) noteLandmark(rec *recordbatch.Record) {
	p := r.sentPast()
	r.notePast(past{p.epochs, p.landmarks.with(landmark{rec.Offset, rec.TimestampMS})}, rec.Offset)
}

// notePast makes a cursor, above the last one that was sent. A store keeps one for each
// position, so a batch that is retried would otherwise bring back older epochs.
func (r *run) notePast(p past, at int64) {
	r.past.Store(&p)
	r.cursor = &sdk.Cursor{Stream: r.stream, Position: max(at, r.cursorFrom), Token: p.token()}
}

func (s *sender) payload(ctx context.Context, r *run, b *recordbatch.Batch) error {
	if b.Control() {
		s.marker(r, b, s.records.Next())
	} else if err := s.rows(ctx, r, b); err != nil {
		return err
	}
	if err := s.records.Err(); err != nil {
		return unreadable(r, b.Next, err)
	}
	return nil
}

func (s *sender) marker(r *run, b *recordbatch.Batch, rec *recordbatch.Record) {
	s.aborted.Marker(b, rec)
	if rec != nil && r.sentPast().lacksLandmark() {
		r.noteLandmark(rec)
	}
}
