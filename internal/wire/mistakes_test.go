package wire

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

func warnings(c *Client) <-chan string {
	said := make(chan string, 100)
	c.opt.Warn = func(msg string, args ...any) { said <- fmt.Sprintln(msg, args) }
	return said
}

// sendsRuns answers a Start with one batch for each of the runs.
func sendsRuns(t *testing.T, runs []uint64) func(twgpb.Source_RunServer) error {
	return func(s twgpb.Source_RunServer) error {
		s.Send(srcOpened)
		for {
			m, err := s.Recv()
			if err != nil {
				return err
			}
			if m.GetStart() == nil {
				continue
			}
			s.Send(&twgpb.SourceEvent{Msg: &twgpb.SourceEvent_Started{Started: &twgpb.Started{Request: m.GetStart().Request}}})
			for _, run := range runs {
				b := batchOf(t, orders, 0, 1, 1)
				out := toSourceBatch(b)
				out.Frame, out.Spans[0].Run = b.Frame.Bytes(), run
				s.Send(&twgpb.SourceEvent{Msg: &twgpb.SourceEvent_Batch{Batch: out}})
			}
		}
	}
}

func TestARunThatWasNeverStartedIsReportedOnceAndEndsNothing(t *testing.T) {
	for want, runs := range map[string][]uint64{"": {7, 8}, "run 0": {0, 0, 7}, "run 9": {7, 9, 8}} {
		c, ears := rogueClient(t, nil, sendsRuns(t, runs)), newEars()
		said := warnings(c)
		r, err := c.Source().Open(t.Context(), ears)
		if err != nil {
			t.Fatal(err)
		}
		r.(sdk.CreditGranter).Grant(1 << 20)
		if err := r.Start(t.Context(), []sdk.Start{{Stream: orders, Run: 8}, {Stream: people, Run: 7}}); err != nil {
			t.Fatal(err)
		}
		for range runs {
			receive(t, ears.batches, "batch")
		}
		if want != "" && !strings.Contains(receive(t, said, "warning"), want) || len(said) > 0 {
			t.Errorf("%v: a warning lacks %q, or is too many", runs, want)
		}
		r.Close(ended())
	}
}

// paces answers each batch at once, and grants the next one 700 ms later, n times in all.
func paces(n int) func(twgpb.Sink_RunServer) error {
	return func(s twgpb.Sink_RunServer) error {
		s.Send(sinkOpened)
		s.Send(sinkCredit(1<<30, 1))
		for {
			m, err := s.Recv()
			if err != nil {
				return err
			}
			b := m.GetBatch()
			if b == nil {
				s.Send(sinkCredit(0, 0)) // a sign of life
				continue
			}
			s.Send(receiptOf(1, b.Seq, outcome(0, 0, 0)))
			if n--; n > 0 {
				time.Sleep(700 * time.Millisecond)
				s.Send(sinkCredit(0, 1))
			}
		}
	}
}

func TestASinkIsReportedOnlyOnceItHasStoppedGranting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n = 40
		c := rogueClient(t, paces(n), nil)
		said := warnings(c)
		w, err := c.Sink(sdk.Capabilities{}).Open(t.Context(), sdk.Session{ID: 1, Report: func(sdk.Receipt) {}, Fail: func(err error) { t.Error(err) }})
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close(ended())
		for seq := range uint64(n) {
			b := batchOf(t, orders, int64(seq), 1, 1)
			if b.Seq = seq + 1; w.Write(t.Context(), b) != nil || len(said) > 0 {
				t.Fatalf("batch %d: failed, or warned %d times", b.Seq, len(said))
			}
		}
		if got := receive(t, said, "warning"); !strings.Contains(got, "batches_left 0") {
			t.Errorf("the warning is %q", got)
		}
	})
}
