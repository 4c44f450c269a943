package main

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/lane"
	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
)

func TestProgressLine(t *testing.T) {
	began := time.Unix(1000, 0)
	last := mark{at: began, records: 1000, bytes: 1_000_000}
	stream := func(partition int32, committed, end int64) pipeline.StreamStatus {
		return pipeline.StreamStatus{Stream: sdk.Stream{Topic: "orders", Partition: partition}, Committed: committed, End: end}
	}
	s := pipeline.Status{Records: 1_234_567, Bytes: 5_000_000, Streams: []pipeline.StreamStatus{
		stream(0, 10, 12), stream(1, sdk.NoPosition, 1500), stream(2, 7, 7), stream(3, 1, 1), stream(4, 1, 1),
	}}
	got := progressLine("p", s, &last, began.Add(2*time.Second), true)
	want := "p: 1,234,567 records, 616,783 records/s, 2.00 MB/s, lag 1,502, committed orders/0=10 orders/1=- orders/2=7 and 2 more streams"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	got = progressLine("p", pipeline.Status{Records: 1_234_567, Bytes: 5_000_000}, &last, began.Add(3*time.Second), true)
	if want := "p: 1,234,567 records, 0 records/s, 0.00 MB/s, lag unknown, no stream assigned"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAnUnchangedLineIsLoggedOnceAMinute(t *testing.T) {
	var l logged
	var got []int
	for second := 0; second <= 140; second += 5 {
		line := "idle"
		if second == 70 {
			line = "busy"
		}
		if l.due(line, noon.Add(time.Duration(second)*(time.Second-time.Microsecond))) {
			got = append(got, second)
		}
	}
	if want := []int{0, 60, 70, 75, 135}; !slices.Equal(got, want) {
		t.Errorf("logged at %v s, want %v", got, want)
	}
}

func TestAnIdleHostLogsItsProgressOnceAMinuteAndAtItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, pipe := lookoutFor(pipeline.Config{Sink: &memory{}, SinkCaps: sdk.Capabilities{Durable: true}, Logger: slog.New(slog.DiscardHandler)})
		var log strings.Builder
		p := progress{screen: newScreen(&log), runs: []*pipelineRun{l.pipes[0].run}, secrets: &config.Secrets{}}
		ctx, cancel := context.WithTimeout(t.Context(), 152*time.Second)
		defer cancel()
		done := make(chan error)
		go func() { done <- pipe.Run(ctx) }()
		p.run(ctx)
		if err := <-done; err != nil || strings.Count(log.String(), "p: 5 records, 0 records/s") != 4 { // at 10, 70, 130 and 152 s
			t.Errorf("%v\n%s", err, &log)
		}
	})
}

func TestProgressOfSecondaries(t *testing.T) {
	s := pipeline.Status{Secondaries: []pipeline.SecondaryStatus{
		{Name: "lake", Live: lane.Status{Name: "lake", Open: true, Delivered: 1200, ShedRows: 30, GivenUp: 2, SetAside: 1},
			Backlog: recovery.Backlog{Positions: 20, Rebuilt: 1000, SetAside: 1, Unrecoverable: 4, At: noon}},
		{Name: "copy", Live: lane.Status{Name: "copy"}, Backlog: recovery.Backlog{At: noon}},
	}}
	got := progressLine("p", s, &mark{}, time.Unix(1000, 0), true)
	if want := "; lake: 1,200 live, 30 shed, 2 given up, 2 set aside, 1,000 positions rebuilt, 20 to rebuild, 4 LOST; copy: no session, 0 live"; !strings.HasSuffix(got, want) {
		t.Errorf("got  %s\nwant ...%s", got, want)
	}
	s.Secondaries[1].Live.Closed = true
	if got := laneLine(s.Secondaries[1]); got != "copy: 0 live" {
		t.Errorf("a lane that has ended in good health: %s", got)
	}
	s.Secondaries[0].Live, s.Secondaries[1].Live = lane.Status{}, lane.Status{}
	s.Secondaries[0].Backlog.Live = 7
	got = progressLine("p", s, &mark{}, time.Unix(1000, 0), false)
	if want := "p: lake: 1 set aside, 1,000 positions rebuilt, 20 to rebuild, 7 above the live floor, left to hosts that ingest, 4 LOST; copy: nothing to rebuild"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestGrouped(t *testing.T) {
	for n, want := range map[int64]string{0: "0", 999: "999", 1000: "1,000", 1_000_000: "1,000,000", -1234: "-1,234", -123: "-123"} {
		if got := grouped(n); got != want {
			t.Errorf("%d: got %s, want %s", n, got, want)
		}
	}
}

// On a terminal the line is erased before anything else is written, and comes
// back below it.
func TestScreen(t *testing.T) {
	var out strings.Builder
	s := &screen{w: &out, terminal: true, width: func() int { return 11 }}
	s.show("10 records and more")
	s.Write([]byte("a log line\n"))
	s.show("20 records")
	s.keep()
	s.Write([]byte("the end\n"))
	want := eraseLine + "10 record…" + eraseLine + "a log line\n10 record…" + eraseLine + "20 records\nthe end\n"
	if out.String() != want {
		t.Errorf("got  %q\nwant %q", out.String(), want)
	}
}

func TestScreenCutsByColumns(t *testing.T) {
	var out strings.Builder
	s := &screen{w: &out, terminal: true, width: func() int { return 11 }}
	s.show("p: 日本語のログ")
	if want := eraseLine + "p: 日本語…"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestASummaryTellsWhatItDoesNotKnow(t *testing.T) {
	for want, s := range map[string]pipeline.SecondaryStatus{
		": backlog not known":        {},
		"0 live, backlog not known":  {Live: lane.Status{Name: "a"}, Backlog: recovery.Backlog{Positions: 20}},
		"if none will, run: COMMAND": {Live: lane.Status{Name: "a", Unanswered: 5}},
	} {
		var p pipelineSummary
		p.addLane(s, false, "COMMAND")
		if got := strings.Join(p.lines, "\n"); !strings.HasSuffix(got, want) || newLaneSummary(s, nil).Counted {
			t.Errorf("%s, want ...%s, and no count", got, want)
		}
	}
}
