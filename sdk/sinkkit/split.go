package sinkkit

import (
	"fmt"
	"iter"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Split cuts a batch into one part for each span, in the order of the spans. A
// batch that no host may send, or that fails a check, is a fatal error.
func Split(ses sdk.Session, b *sdk.Batch, checks ...Check) ([]*Part, error) {
	s := splitter{batch: b, byStream: make(map[sdk.Stream]*Part, len(b.Spans))}
	if err := s.split(ses, checks); err != nil {
		return nil, sdk.Errorf(sdk.KindFatal, "", "%w", err)
	}
	return s.parts, nil
}

type splitter struct {
	batch    *sdk.Batch
	parts    []*Part
	byStream map[sdk.Stream]*Part
}

func (s *splitter) split(ses sdk.Session, checks []Check) error {
	if err := checkBatch(s.batch); err != nil {
		return err
	}
	if err := s.makeParts(ses); err != nil {
		return err
	}
	if err := s.assignRows(); err != nil {
		return err
	}
	s.assignCursors()
	return checkParts(s.parts, checks)
}

func (s *splitter) makeParts(ses sdk.Session) error {
	retry := s.batch.Typed != nil && s.batch.Typed.Retry
	for _, span := range s.batch.Spans {
		if err := span.Validate(); err != nil {
			return err
		}
		if s.byStream[span.Stream] != nil {
			return fmt.Errorf("the batch has two spans of %s", span.Stream)
		}
		p := &Part{Batch: s.batch, Span: span, Gates: ses.Gates(span) && !retry}
		s.parts, s.byStream[span.Stream] = append(s.parts, p), p
	}
	return nil
}

func (s *splitter) assignRows() error {
	at := 0
	for _, r := range s.batch.RowRanges() {
		s.leaveOut(sdk.RowRange{From: at, To: r.From})
		if err := s.take(r); err != nil {
			return err
		}
		at = r.To
	}
	s.leaveOut(sdk.RowRange{From: at, To: s.batch.Frame.NumRecords()})
	return nil
}

func (s *splitter) take(rows sdk.RowRange) error {
	for stream, r := range byStream(s.batch.Frame, rows) {
		p := s.byStream[stream]
		if p == nil {
			return fmt.Errorf("position %d of %s has no span in its batch", s.batch.Frame.Position(r.From), stream)
		}
		if err := p.checkOrder(r); err != nil {
			return err
		}
		p.Rows = append(p.Rows, r)
	}
	return nil
}

// leaveOut ignores streams without a span: their rows were answered before, or
// belong to a run that the host has given up.
func (s *splitter) leaveOut(rows sdk.RowRange) {
	for stream, r := range byStream(s.batch.Frame, rows) {
		if p := s.byStream[stream]; p != nil {
			p.leftOut = append(p.leftOut, r)
		}
	}
}

func (s *splitter) assignCursors() {
	for _, c := range s.batch.Cursors {
		if p := s.byStream[c.Stream]; p != nil {
			p.Cursors = append(p.Cursors, c)
		}
	}
}

// byStream cuts rows wherever the stream changes.
func byStream(f frame.View, rows sdk.RowRange) iter.Seq2[sdk.Stream, sdk.RowRange] {
	return func(yield func(sdk.Stream, sdk.RowRange) bool) {
		for from := rows.From; from < rows.To; {
			k, to := f.StreamIndex(from), from+1
			for to < rows.To && f.StreamIndex(to) == k {
				to++
			}
			if !yield(f.Stream(k), sdk.RowRange{From: from, To: to}) {
				return
			}
			from = to
		}
	}
}
