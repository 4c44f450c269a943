package recovery

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func TestWhichWindowsJoinAGroup(t *testing.T) {
	type change = func(*Worker, *sdk.RecoveryWindow)
	watched := func(version uint64, ago time.Duration) change {
		return func(r *Worker, w *sdk.RecoveryWindow) {
			w.State, w.Lease, r.watched[w.ID] = sdk.WindowClaimed, sdk.NoClock, watchedLease{version, time.Now().Add(-ago)}
		}
	}
	for name, c := range map[string]struct {
		change change
		joins  bool
	}{
		"open":                    {func(*Worker, *sdk.RecoveryWindow) {}, true},
		"expired by the clock":    {func(_ *Worker, w *sdk.RecoveryWindow) { w.State = sdk.WindowClaimed }, true},
		"watched to its end":      {watched(5, time.Hour), true},
		"watched for a while":     {watched(5, time.Second), false},
		"renewed since":           {watched(4, time.Hour), false},
		"leased":                  {func(_ *Worker, w *sdk.RecoveryWindow) { w.State, w.Lease = sdk.WindowClaimed, time.Second }, false},
		"unrecoverable":           {func(_ *Worker, w *sdk.RecoveryWindow) { w.State = sdk.WindowUnrecoverable }, false},
		"claimed more often":      {func(_ *Worker, w *sdk.RecoveryWindow) { w.Fence++ }, false},
		"searched":                {func(r *Worker, w *sdk.RecoveryWindow) { r.searcher.searches[w.ID] = &search{} }, false},
		"left by a failing group": {func(r *Worker, w *sdk.RecoveryWindow) { r.smaller[w.ID] = 64 }, false},
	} {
		store := newTable(2, 10)
		r, _ := groupWorker(t, store, durable)
		first := sdk.RecoveryWindow{ID: 1, Fence: 2, Window: sdk.Window{Stream: store.streams[0], Next: 10}}
		other := sdk.RecoveryWindow{ID: 2, Fence: 1, LeaseVersion: 5, Window: sdk.Window{Stream: store.streams[1], Next: 10}}
		c.change(r, &other)
		if joins := len(r.choose(&first, []sdk.RecoveryWindow{other})) > 0; joins != c.joins {
			t.Errorf("%s: joins is %t", name, joins)
		}
	}
}

// filing is a sink that answers only at a Flush, which makes a file.
type filing struct {
	moodyWriter
	sdk.Sink
	held  []*sdk.Batch
	files []int // their batches
}

func (f *filing) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	f.ses = ses
	return f, nil
}

func (f *filing) Write(_ context.Context, b *sdk.Batch) error {
	f.held = append(f.held, b)
	return nil
}

func (f *filing) Flush(ctx context.Context, _ uint64) error {
	for _, b := range f.held {
		_ = f.moodyWriter.Write(ctx, b)
	}
	f.files, f.held = append(f.files, len(f.held)), nil
	return nil
}

func TestAGroupMakesOneFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(500, 10)
		w, m := groupWorker(t, store, durable)
		sink := &filing{moodyWriter: moodyWriter{m: m}}
		w.cfg.Sink, w.cfg.SinkInFiles = sink, true
		rebuildAll(t, w)
		if wantOnce(t, store, 5000, m); !slices.Equal(sink.files, []int{1, 499}) {
			t.Errorf("files of %v batches", sink.files)
		}
	})
}

func TestWhatIsRejectedAgainInAGroupIsNotSentAThirdTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, sent := newTable(20, 10), 0
		for _, s := range store.streams {
			store.setAside(s, coverage.Interval{Next: 10})
		}
		w, _ := groupWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { sent++; return sdk.Rejected })
		_, err := w.Once(t.Context(), nil, Options{WindowRows: 1000, RetrySetAside: true})
		if err != nil || sent != 20 || len(store.windows()) > 0 || !slices.Equal(store.groups, []int{19}) {
			t.Errorf("%d batches in groups of %v, %d windows are left: %v", sent, store.groups, len(store.windows()), err)
		}
	})
}

// generous is a raw that replays all of a stream, whatever is asked for.
type generous struct{ *table }

func (g generous) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return g.table.Replay(ctx, sdk.Window{Stream: w.Stream, Next: g.floor}, f)
}

func TestWhatRawRepeatsIsSentOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 3000)
		store.hold(copyLane, store.streams[0], coverage.Interval{From: 5, Next: 2995})
		w, m := groupWorker(t, store, durable)
		w.cfg.Raw = generous{store}
		rebuildAll(t, w)
		wantOnce(t, store, 10, m)
	})
}

func TestTypedFilesGetFewRecordsOfOtherTopicsInAGroup(t *testing.T) {
	r, _ := groupWorker(t, newTable(0, 0), durable)
	r.cfg.TablePerTopic, r.cfg.SinkInFiles, r.cfg.RawInFiles = true, true, true
	var ws []sdk.RecoveryWindow
	for i, w := range []struct {
		topic string
		rows  int64
	}{{"a", 500_000}, {"b", 500_000}, {"a", 500_000}, {"c", 10_000}, {"d", 10_000}, {"e", 10}} {
		ws = append(ws, sdk.RecoveryWindow{Window: sdk.Window{Stream: sdk.Stream{Topic: w.topic, Partition: int32(i)}, Next: w.rows}})
	}
	ws[0].Fence = 1
	var topics string
	for _, w := range r.choose(&ws[0], ws[1:]) {
		topics += w.Stream.Topic
	}
	if topics != "ace" {
		t.Errorf("topics %q join a, want ace", topics)
	}
}
