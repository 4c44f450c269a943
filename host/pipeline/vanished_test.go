package pipeline

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A second into the run, the source takes partition 0 away. Another topic keeps the run going.
func TestABacklogThatGoesWithItsTopic(t *testing.T) {
	const backlog, none = 1000, 10
	other, anew := sdk.Stream{Topic: "u", Incarnation: "i"}, sdk.Stream{Topic: "t", Incarnation: "j"}
	assign := func(s sdk.Stream) func(sdk.Events) {
		return func(ev sdk.Events) {
			ev.Assigned(t.Context(), []sdk.Assignment{{Stream: s, Committed: sdk.NoPosition, Initial: sdk.StartEarliest}})
		}
	}
	report := func(list ...sdk.Topic) func(sdk.Events) { return func(ev sdk.Events) { ev.Topics(list) } }
	there := func(name string) sdk.Topic { return sdk.Topic{Name: name, Presence: sdk.TopicThere} }
	for name, c := range map[string]struct {
		end          int64
		then         func(sdk.Events)
		onGap        GapPolicy
		files        bool
		elsewhere    bool // another member stores the rest
		want         error
		wantsAnAlarm bool
	}{
		"created anew":               {end: backlog, then: assign(anew), want: ErrBacklogGone},
		"no longer matched":          {end: backlog, then: report(there("u")), want: ErrBacklogGone},
		"with on_gap = continue":     {end: backlog, then: assign(anew), onGap: GapContinue, wantsAnAlarm: true},
		"created anew, all stored":   {end: none, then: assign(anew)},
		"deleted, all stored":        {end: none, then: report(there("u"))},
		"given to another member":    {end: backlog, then: report(there("t"), there("u"))},
		"finished by another member": {end: backlog, then: assign(anew), elsewhere: true},
		"given back":                 {end: backlog, then: assign(part(0))},
		"a rotated file":             {end: backlog, then: assign(anew), files: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink, log := newTopic(1, c.end), &fakeSink{store: newStore()}, &strings.Builder{}
				topic.ends[other] = backlog
				cfg, src := config(topic, sink), &pacedSource{&fakeSource{topic: topic}}
				cfg.Source, cfg.OnGap, cfg.Logger = src, c.onGap, slog.New(slog.NewTextHandler(log, nil))
				time.AfterFunc(time.Second, func() {
					r := src.reader()
					if !c.files {
						report(there("t"), there("u"))(r.ev)
					}
					runs := []uint64{r.runOf(part(0))}
					_ = r.Drop(t.Context(), runs)
					r.ev.Lost(runs)
					if c.elsewhere {
						sink.store.mu.Lock()
						sink.store.hold(part(0), coverage.Interval{Next: c.end})
						sink.store.mu.Unlock()
					}
					c.then(r.ev)
				})
				if _, err := run(t, cfg); !errors.Is(err, c.want) || strings.Contains(log.String(), "ALARM") != c.wantsAnAlarm {
					t.Errorf("error %v, want %v; the log:\n%s", err, c.want, log)
				}
				if got := topic.committedAt(other); got != backlog {
					t.Errorf("the other topic is committed up to %d", got)
				}
			})
		})
	}
}

func TestWhichEndABacklogHas(t *testing.T) {
	type assignment struct{ end, stored int64 }
	for name, c := range map[string]struct {
		assignments []assignment
		lost        bool
	}{
		"never started":           {[]assignment{{-1, 0}}, true},
		"started the second time": {[]assignment{{-1, 0}, {10, 10}}, false},
		"grown since the start":   {[]assignment{{10, 10}, {20, 15}}, false},
		"not started again":       {[]assignment{{10, 10}, {-1, 0}}, false},
		"short both times":        {[]assignment{{10, 5}, {20, 9}}, true},
	} {
		past := newPastStreams(&Config{UntilCaughtUp: true})
		past.noteTopics([]sdk.Topic{{Name: "t", Presence: sdk.TopicThere}})
		for _, a := range c.assignments {
			st := &stream{assignment: sdk.Assignment{Stream: part(0)}, target: a.end}
			st.held.AddHeld(coverage.Interval{Next: a.stored})
			past.noteDropped(st)
		}
		if gone := past.vanished([]sdk.Topic{{Name: "u"}}); len(gone) > 0 != c.lost {
			t.Errorf("%s: %+v vanished", name, gone)
		}
	}
}

// pacedSource delivers a hundred frames a second.
type pacedSource struct{ *fakeSource }

func (s *pacedSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	return s.fakeSource.Open(ctx, pacedEvents{ev})
}

type pacedEvents struct{ sdk.Events }

func (e pacedEvents) WaitCredit(ctx context.Context) (int64, error) {
	if !pause(ctx, 10*time.Millisecond) {
		return 0, ctx.Err()
	}
	return e.Events.WaitCredit(ctx)
}
