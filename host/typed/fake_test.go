package typed_test

import (
	"context"
	"log/slog"
	"slices"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/typedtest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

var keeps = sdk.Capabilities{Durable: true, KeepsRefused: true}

// fileSink answers only when it is asked to flush, last batch first.
type fileSink struct {
	sdk.Plugin
	later   bool
	answer  func(*sdk.Batch, *sdk.Outcome)
	refused []sdk.RefusedRecord

	ses         sdk.Session
	got, held   []*sdk.Batch
	flushTo     uint64
	bytes, most int64
}

func (s *fileSink) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	s.ses = ses
	return s, nil
}

func (s *fileSink) Write(ctx context.Context, b *sdk.Batch) error {
	s.got, s.held, s.bytes = append(s.got, b), append(s.held, b), s.bytes+b.Bytes()
	if len(s.held) > 1 {
		s.most = max(s.most, s.bytes)
	}
	return s.Flush(ctx, 0)
}

func (s *fileSink) Flush(_ context.Context, seq uint64) error {
	if s.flushTo = max(s.flushTo, seq); len(s.held) == 0 || s.held[len(s.held)-1].Seq > s.flushTo {
		return nil
	}
	for _, b := range slices.Backward(s.held) {
		r := sdk.AllDurable(s.ses.ID, b)
		for i := 0; s.answer != nil && i < len(r.Outcomes); i++ {
			s.answer(b, &r.Outcomes[i])
		}
		s.ses.Report(r)
	}
	if s.held, s.bytes = nil, 0; s.later {
		s.ses.Flushed(s.got[len(s.got)-1].Seq)
	}
	return nil
}

func (s *fileSink) Close(context.Context) error { return nil }

func (s *fileSink) ListRefused(_ context.Context, _ sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	for _, r := range s.refused {
		r.Record.Value = []byte("payload")
		if err := f(&r); err != nil {
			return err
		}
		clear(r.Record.Value)
	}
	return nil
}

// rig is a session as its caller sees it.
type rig struct {
	*typed.Tables
	w        sdk.Writer
	seq      uint64
	outcomes []sdk.Outcome
	flushed  uint64
	alarms   []string
}

func newTables(c typedtest.Contracts, caps sdk.Capabilities, percent float64) *typed.Tables {
	return typed.New(typed.Config{Name: "db", Caps: caps, Contracts: c, MaxRefusedPercent: percent, Logger: slog.New(slog.DiscardHandler)})
}

func open(t *typed.Tables, sink *fileSink, path typed.Path) *rig {
	r := &rig{Tables: t}
	r.w = must(t.Wrap(sink, typed.Use{Path: path, Alarm: func(s string) { r.alarms = append(r.alarms, s) }}).Open(context.Background(), sdk.Session{
		Report:  func(x sdk.Receipt) { r.outcomes = append(r.outcomes, x.Outcomes...) },
		Flushed: func(seq uint64) { r.flushed = seq },
		Fail:    func(err error) { panic(err) },
	}))
	return r
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func stream(i int) sdk.Stream { return sdk.Stream{Topic: "t", Partition: int32(i)} }

// write sends the positions [from, next) of so many streams.
func (r *rig) write(streams int, from, next int64) error {
	var fb frame.Builder
	r.seq++
	b := &sdk.Batch{Seq: r.seq}
	for i := range streams {
		b.Spans = append(b.Spans, sdk.Span{Stream: stream(i), From: from, Next: next})
		b.Cursors = append(b.Cursors, sdk.Cursor{Stream: stream(i), Position: next})
		for p := from; p < next; p++ {
			fb.Append(fb.Stream(stream(i)), &frame.Record{Position: p, Value: []byte("payload")})
		}
	}
	b.Frame = must(frame.Open(must(fb.Encode(nil))))
	return r.w.Write(context.Background(), b)
}

func (r *rig) flush(seq uint64) { must(0, r.w.(sdk.Flusher).Flush(context.Background(), seq)) }

func (r *rig) deliver(streams int, from, next int64) {
	must(0, r.write(streams, from, next))
	r.flush(r.seq)
}

func refuse(bad func(int64) bool) typedtest.Contracts {
	return typedtest.Contracts{Outcome: func(p int64) typed.Outcome {
		if bad(p) {
			return typed.Refused
		}
		return typed.Clean
	}}
}
