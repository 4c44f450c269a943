package sample

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// leaderless is the length of a partition that Resolve leaves out.
const leaderless = -2

// topic has partitions of given lengths; a negative one never answers. Commit panics.
type topic struct {
	sdk.Plugin
	sdk.Reader
	lengths []int64
	events  sdk.Events
	closed  bool
}

func (s *topic) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	s.events = ev
	if len(s.lengths) == 0 {
		ev.Topics([]sdk.Topic{{Name: "t", Presence: sdk.TopicAbsent, Reason: "it does not exist"}})
	}
	var all []sdk.Assignment
	for p := range s.lengths {
		all = append(all, sdk.Assignment{Stream: sdk.Stream{Topic: "t", Partition: int32(p)}})
	}
	return s, ev.Assigned(ctx, all)
}

func (s *topic) Resolve(_ context.Context, queries []sdk.Query) (out []sdk.Resolved, _ error) {
	for _, q := range queries {
		if s.lengths[q.Stream.Partition] != leaderless {
			out = append(out, sdk.Resolved{Stream: q.Stream})
		}
	}
	return out, nil
}

func (s *topic) Start(ctx context.Context, starts []sdk.Start) error {
	for _, start := range starts {
		n := s.lengths[start.Stream.Partition]
		for at := range n {
			f, err := (&Sample{Records: []Record{{Stream: start.Stream, Record: frame.Record{Position: at}}}}).Frame()
			if err != nil {
				return err
			}
			s.events.Batch(ctx, &sdk.Batch{Frame: f, Spans: []sdk.Span{{Stream: start.Stream, Run: start.Run, From: at, Next: at + 1}}})
		}
		if n >= 0 {
			s.events.Lag([]sdk.Lag{{Run: start.Run, End: n}})
		}
	}
	return nil
}

func (s *topic) Drop(context.Context, []uint64) error { return nil }

func (s *topic) Close(context.Context) error {
	s.closed = true
	return nil
}

func TestSources(t *testing.T) {
	for name, c := range map[string]struct {
		lengths []int64
		want    string
	}{
		"of each alike":     {[]int64{9, 0, 9}, "t/0 position 0 =|t/0 position 1 =|t/2 position 0 =||"},
		"behind empty ones": {append(make([]int64, 40), 1), "t/40 position 0 =||"},
		"one is silent":     {[]int64{-1, 1}, "t/1 position 0 =||Not all streams were read: the source has sent nothing for 1m0s."},
		"one has no leader": {[]int64{leaderless, 1}, "t/1 position 0 =||t/0 was not read: the source cannot say where it begins."},
		"all are silent":    {[]int64{-1}, "error: the source has sent nothing for 1m0s"},
		"empty":             {[]int64{0}, "error: there are no records"},
		"absent":            {nil, `error: there are no records. Topic "t" was not read: it does not exist.`},
	} {
		synctest.Test(t, func(t *testing.T) {
			source := &topic{lengths: c.lengths}
			got := describe(FromSource(t.Context(), source, SourceOptions{Records: 3, Patience: time.Minute, Hide: strings.Clone}))
			if got != c.want || !source.closed {
				t.Errorf("%s (closed: %v):\n got %s\nwant %s", name, source.closed, got, c.want)
			}
		})
	}
}
