package recovery

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// silent is a secondary that takes everything and answers nothing.
type silent struct{ sdk.Sink }

func (silent) Open(context.Context, sdk.Session) (sdk.Writer, error) { return &takesAll{}, nil }

// oneBatch is raw with one batch in it.
type oneBatch struct{ b *sdk.Batch }

func (r oneBatch) Replay(_ context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return []sdk.Span{{Stream: w.Stream, From: w.From, Next: w.Next}}, f(r.b)
}

// A secondary that hangs does not keep a window for ever: the work ends, and
// with it the lease.
func TestWindowOfASecondaryThatDoesNotAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := sdk.Stream{Cluster: "c", Topic: "t"}
		w := New(Config{Lane: "copy", Raw: oneBatch{replayedFrame(t, s, 10)}, Sink: silent{}, Budget: 1 << 20, WindowDuration: 5 * time.Second,
			Logger: slog.New(slog.DiscardHandler)})
		began := time.Now()
		bound, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		_, err := w.searcher.deliver(bound, &sdk.RecoveryWindow{Window: sdk.Window{Stream: s, Next: 10}}, []coverage.Interval{{Next: 10}}, nil)
		if took := time.Since(began); !errors.Is(err, errNoAnswer) || took != 5*time.Second+minAnswerTime {
			t.Errorf("after %v: %v, want %v", took, err, errNoAnswer)
		}
		w.Close(t.Context())
	})
}

// distant is a secondary that takes a while over each batch.
type distant struct {
	sdk.Sink
	sdk.Writer
	each    time.Duration
	session sdk.Session
	queued  time.Duration
}

func (d *distant) Open(_ context.Context, s sdk.Session) (sdk.Writer, error) {
	d.session = s
	return d, nil
}

func (d *distant) Write(_ context.Context, b *sdk.Batch) error {
	s := b.Spans[0]
	r := sdk.Receipt{Seq: b.Seq, Outcomes: []sdk.Outcome{{Stream: s.Stream, Run: s.Run, From: s.From, Next: s.Next, Kind: sdk.Durable}}}
	d.queued += d.each
	time.AfterFunc(d.queued, func() { d.session.Report(r) })
	return nil
}

func TestASecondaryThatKeepsAnsweringMayFinishLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := sdk.Stream{Cluster: "c", Topic: "t"}
		w := New(Config{Lane: "copy", Raw: oneBatch{replayedFrame(t, s, 10)}, Sink: &distant{each: minAnswerTime - time.Second}, Budget: 1 << 20,
			Logger: slog.New(slog.DiscardHandler)})
		d := w.newDelivery(time.Now())
		d.add(&sdk.RecoveryWindow{Window: sdk.Window{Stream: s, Next: 10}}, []coverage.Interval{{Next: 2}, {From: 3, Next: 5}, {From: 6, Next: 10}})
		d.ses, _ = w.session(t.Context())
		if err := d.replay(t.Context()); err != nil || positions(d.ses.takeAnswers().of(s).held.Held()) != 8 {
			t.Errorf("it ended with %v", err)
		}
	})
}
