package recovery

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// arrivals is a sink's answer that notes each change of stream.
func arrivals(order *[]string) func(*sdk.Span) sdk.OutcomeKind {
	return func(s *sdk.Span) sdk.OutcomeKind {
		*order = slices.Compact(append(*order, s.Stream.Topic))
		return sdk.Durable
	}
}

func TestFullWindowsReachTheSinkInTurns(t *testing.T) {
	for name, c := range map[string]struct {
		files bool // raw is in
		sink  sdk.Capabilities
		want  string // the first window goes alone
	}{
		"one at a time":    {false, sdk.Capabilities{}, "t0 t1 t2 t3 t4"},
		"two":              {false, sdk.Capabilities{RebuildStreams: 2}, "t0 t1 t2 t1 t2 t3 t4 t3 t4"},
		"three":            {false, sdk.Capabilities{RebuildStreams: 3}, "t0 t1 t2 t3 t1 t2 t3 t4"},
		"raw in files":     {true, sdk.Capabilities{RebuildStreams: 2}, "t0 t1 t2 t3 t4"},
		"tables by topics": {false, sdk.Capabilities{RebuildStreams: 2, Shapes: []sdk.Shape{sdk.ShapeTable}}, "t0 t1 t2 t3 t4"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var order []string
			store := newTable(5, 4096)
			w, m := newWorker(t, store, arrivals(&order))
			w.cfg.WindowRows = 4096
			w.cfg = w.cfg.Between(sdk.Capabilities{Bulk: true, HoldsUntilClose: c.files}, c.sink)
			rebuildAll(t, w)
			if wantOnce(t, store, 5*4096, m); strings.Join(order, " ") != c.want {
				t.Errorf("%s: got %v, want %s", name, order, c.want)
			}
		})
	}
}

func TestFullWindowsGoAloneWhileAnotherHostIsAtWork(t *testing.T) {
	for name, c := range map[string]struct {
		during    string // this host's stream
		completes bool
		want      string
	}{
		"it holds one":             {"t1", false, "t0 t1 t2 t1 t2 t4 t5"},
		"it has just finished one": {"t0", true, "t0 t2 t3 t4 t3 t4 t5"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var order []string
			store, note := newTable(6, 4096), arrivals(&order)
			rival := sync.OnceFunc(func() { takeWindow(t, store, c.completes) })
			w, _ := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
				if s.Stream.Topic == c.during {
					rival()
				}
				return note(s)
			})
			w.cfg.WindowRows, w.cfg.Abreast = 4096, 2
			if _, err := w.Once(t.Context(), nil, Options{WindowRows: 4096}); err != nil || strings.Join(order, " ") != c.want {
				t.Errorf("%s: got %v, want %s: %v", name, order, c.want, err)
			}
		})
	}
}

// takeWindow is another host.
func takeWindow(t *testing.T, store *table, completes bool) {
	w, err := store.ClaimWindow(t.Context(), sdk.WindowClaim{Lane: copyLane, Holder: "other", TTL: time.Hour})
	if err == nil && completes {
		store.hold(copyLane, w.Stream, extent(w))
		err = store.CompleteWindow(t.Context(), sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Done: []coverage.Interval{extent(w)}})
	}
	if err != nil {
		t.Error(err)
	}
}

func TestATypedSinkGetsOnlyPartitionsOfOneTopicInTurns(t *testing.T) {
	r, _ := groupWorker(t, newTable(0, 0), durable)
	r.cfg.TablePerTopic = true
	d, got := r.newDelivery(time.Now()), ""
	for _, s := range []sdk.Stream{{Topic: "a"}, {Topic: "a", Partition: 1}, {Topic: "b"}} {
		d.add(&sdk.RecoveryWindow{Window: sdk.Window{Stream: s, Next: 4096}}, []coverage.Interval{{Next: 4096}})
	}
	for _, w := range d.turns() {
		got += fmt.Sprint(w.Stream.Topic, w.Stream.Partition, " ")
	}
	if want := "a0 a1 a0 a1 b0 b0 "; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestASinkThatUpsertsKeepsItsOrder(t *testing.T) {
	for _, upserts := range []bool{false, true} {
		r, _ := newWorker(t, newTable(0, 0), durable)
		if r.cfg.Abreast = 2; upserts {
			r.cfg.InOrder = struct{ sdk.Inventory }{}
		}
		ses, err := r.session(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if free := ses.w.(*moodyWriter).ses.Rebuilds; free == upserts || r.abreast() > 1 == upserts {
			t.Errorf("upserts is %t, Rebuilds %t, and %d streams go abreast", upserts, free, r.abreast())
		}
	}
}

func TestATurnIsAboutAFrame(t *testing.T) {
	for name, c := range map[string]struct {
		positions int64
		spread    float64
		want      int64
	}{
		"offsets":               {500_000, 1, 2048},
		"bytes of a file":       {50_000_000, 100, 204_800},
		"a small file":          {50_000, 100, 50_000},
		"sparser than expected": {500_000_000, 1, 2_048_000},
	} {
		r, _ := newWorker(t, newTable(0, 0), durable)
		r.cfg.WindowRows, r.lastSpread = 500_000, c.spread
		if got := r.turnLength(&sdk.RecoveryWindow{Window: sdk.Window{From: 7, Next: 7 + c.positions}}); got != c.want {
			t.Errorf("%s: %d positions, want %d", name, got, c.want)
		}
	}
}

func TestTurnsMakeUpEachLegInOrder(t *testing.T) {
	r, _ := groupWorker(t, newTable(0, 0), durable)
	rapid.Check(t, func(t *rapid.T) {
		d := r.newDelivery(time.Now())
		for p := range rapid.Int32Range(1, 4).Draw(t, "legs") {
			var todo []coverage.Interval
			at := int64(0)
			for range rapid.IntRange(1, 4).Draw(t, "holes") {
				from := at + rapid.Int64Range(1, 3000).Draw(t, "gap")
				at = from + rapid.Int64Range(1, 10_000).Draw(t, "length")
				todo = append(todo, coverage.Interval{From: from, Next: at})
			}
			d.add(&sdk.RecoveryWindow{Window: sdk.Window{Stream: sdk.Stream{Partition: p}, Next: at}}, todo)
		}
		for _, l := range d.legs {
			if got := joined(d.turns(), l.w.Stream); !slices.Equal(got, l.hulls()) {
				t.Fatalf("got %v, want %v", got, l.hulls())
			}
		}
	})
}

// joined returns the windows of s, with neighbours as one.
func joined(ws []sdk.Window, s sdk.Stream) (out []sdk.Window) {
	for _, w := range ws {
		switch last := len(out) - 1; {
		case w.Stream != s:
		case last >= 0 && out[last].Next == w.From:
			out[last].Next = w.Next
		default:
			out = append(out, w)
		}
	}
	return out
}

func TestADeadlyRecordAmongTurnsIsSetAside(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(3, 5000)
		w, m := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
			if s.Stream == store.streams[2] && s.From <= 3000 && s.Next > 3000 {
				return 0
			}
			return sdk.Durable
		})
		w.cfg.WindowRows, w.cfg.Abreast = 5000, 2
		running(t, w, func() { time.Sleep(2 * time.Minute) })
		wantOnce(t, store, 3*5000-1, m)
		if aside := store.lane(store.streams[2]).SetAside; fmt.Sprint(aside) != "[{3000 3001}]" || len(store.groups) == 0 {
			t.Errorf("%v is set aside after groups of %v turns", aside, store.groups)
		}
	})
}
