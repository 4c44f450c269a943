package typed_test

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/typedtest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func TestEveryRecordHasOneOutcomeHoweverBatchesAreCut(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const batches, each, huge = 3, 6, 65 << 20
		outcomes := rapid.SliceOfN(rapid.SampledFrom([]typed.Outcome{typed.Clean, typed.Refused, typed.Filtered}), batches*each, batches*each).Draw(t, "outcomes")
		sizes := rapid.SliceOfN(rapid.SampledFrom([]int{10, 3 << 20, 20 << 20, huge}), batches*each, batches*each).Draw(t, "sizes")
		streams, flushAfter := rapid.IntRange(1, 3).Draw(t, "streams"), rapid.Int64Range(0, batches-1).Draw(t, "flush")
		sink := &fileSink{later: rapid.Bool().Draw(t, "later")}
		contracts := typedtest.Contracts{Outcome: func(p int64) typed.Outcome { return outcomes[p] }, RowBytes: func(p int64) int { return sizes[p] }}
		r := open(newTables(contracts, sdk.Capabilities{DurableFlush: sink.later, KeepsRefused: true}, 100), sink, typed.Live)
		for i := range int64(batches) {
			if must(0, r.write(streams, i*each, (i+1)*each)); i == flushAfter {
				r.flush(batches)
			}
		}
		want := map[string]int64{}
		for p, o := range outcomes {
			name := strings.Replace(string(o), "refused", "dq", 1)
			if sizes[p] == huge {
				name = "oversize"
			}
			want[name] += int64(streams)
		}
		if got, seen := typedtest.Totals(r.Tables), inspect(t, sink.got); !maps.Equal(got, want) || !maps.Equal(seen, want) {
			t.Fatalf("counted %v, the sink saw %v, want %v", got, seen, want)
		}
		if len(r.outcomes) != batches*streams || sink.later && r.flushed != batches || sink.most > sdk.SinkCredit {
			t.Fatalf("%d outcomes, flushed to %d, %d bytes unanswered", len(r.outcomes), r.flushed, sink.most)
		}
	})
}

// inspect checks that spans join, that no cursor leads, and that only refused records
// have payloads. It returns the totals.
func inspect(t *rapid.T, got []*sdk.Batch) map[string]int64 {
	seen, at := map[string]int64{}, map[sdk.Stream]int64{}
	for i, b := range got {
		for _, s := range b.Spans {
			if s.From != at[s.Stream] || b.Seq != uint64(i+1) {
				t.Fatalf("batch %d, number %d, has %+v after %d", i+1, b.Seq, s, at[s.Stream])
			}
			at[s.Stream] = s.Next
			seen["filtered"] += s.Next - s.From
		}
		if slices.ContainsFunc(b.Cursors, func(c sdk.Cursor) bool { return c.Position != at[c.Stream] }) {
			t.Fatalf("cursors %v with spans %v", b.Cursors, b.Spans)
		}
		note := func(name string, row int, payload string) {
			seen[name], seen["filtered"] = seen[name]+1, seen["filtered"]-1
			if string(b.Frame.Value(row)) != payload {
				t.Fatalf("a %s row has the payload %q", name, b.Frame.Value(row))
			}
		}
		for _, row := range typedtest.CleanRows(b) {
			note("clean", row, "")
		}
		for _, r := range b.Typed.Refused {
			note(string(r.Reason), r.Row, "payload")
		}
	}
	maps.DeleteFunc(seen, func(_ string, n int64) bool { return n == 0 })
	return seen
}

func TestASpanIsNoBetterThanItsWorstPiece(t *testing.T) {
	for _, kind := range []sdk.OutcomeKind{sdk.Retryable, sdk.Fenced} {
		sink := &fileSink{answer: func(_ *sdk.Batch, o *sdk.Outcome) {
			if o.From == 1 {
				o.Kind = kind
			}
		}}
		r := open(newTables(typedtest.Contracts{RowBytes: func(int64) int { return 5 << 20 }}, keeps, 100), sink, typed.Gating)
		r.deliver(1, 0, 3)
		if len(r.outcomes) != 1 || r.outcomes[0].Kind != kind || r.outcomes[0].Next != 3 || len(r.Counts()) > 0 {
			t.Errorf("%v, counted %v", r.outcomes, r.Counts())
		}
	}
}

func TestWhatIsNotFlushedIsNotCounted(t *testing.T) {
	r := open(newTables(typedtest.Contracts{}, sdk.Capabilities{DurableFlush: true}, 100), &fileSink{}, typed.Live)
	if r.deliver(1, 0, 3); len(r.outcomes) != 1 || len(r.Counts()) > 0 {
		t.Errorf("%v, counted %v", r.outcomes, r.Counts())
	}
}

func TestFramesAreWholeForAWhileAfterARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &fileSink{answer: func(b *sdk.Batch, o *sdk.Outcome) {
			if b.Seq == 1 {
				o.Kind = sdk.Retryable
			}
		}}
		r := open(newTables(typedtest.Contracts{}, keeps, 100), sink, typed.Gating)
		for range 1001 {
			r.deliver(1, 0, 1)
			time.Sleep(time.Hour)
		}
		for i, want := range map[int]bool{0: false, 1: true, 900: true, 1000: false} {
			if b := sink.got[i]; b.Typed.Whole != want || (b.Frame.Value(0) != nil) != want {
				t.Errorf("batch %d: whole is %t, payload %q", i, b.Typed.Whole, b.Frame.Value(0))
			}
		}
	})
}

func TestABadDeploymentAfterALongGoodRun(t *testing.T) {
	const good = 100_000
	for path, want := range map[typed.Path]struct {
		sent, alarms int
	}{typed.Gating: {101, 0}, typed.Live: {105, 1}, typed.Rebuild: {105, 0}} {
		sink := &fileSink{flushTo: 1000}
		r := open(newTables(refuse(func(p int64) bool { return p >= good }), keeps, 10), sink, path)
		var err error
		for at := int64(0); at < good+5000 && err == nil; at += 1000 {
			err = r.write(1, at, at+1000)
		}
		if _, halted := errors.AsType[*typed.ShareError](err); halted != (path == typed.Gating) || len(sink.got) != want.sent || len(r.alarms) != want.alarms {
			t.Errorf("path %d: %v after %d batches, alarms %q", path, err, len(sink.got), r.alarms)
		}
	}
}

func TestTheShareCountsFromAThousandRecordsAnsweredOrNot(t *testing.T) {
	r := open(newTables(refuse(func(int64) bool { return true }), keeps, 10), &fileSink{}, typed.Gating)
	must(0, r.write(1, 0, 999))
	if err := r.write(1, 999, 1000); sdk.KindOf(err) != sdk.KindFatal || len(r.outcomes) != 1 {
		t.Fatalf("%v, outcomes %v", err, r.outcomes)
	}
}

func TestASecondaryThatKeepsNothingSetsRefusedRecordsAside(t *testing.T) {
	sink := &fileSink{}
	r := open(newTables(refuse(func(p int64) bool { return p == 1 }), sdk.Capabilities{Durable: true}, 100), sink, typed.Live)
	r.deliver(2, 0, 3)
	if b, want := sink.got[0], []sdk.RowRange{{From: 0, To: 1}, {From: 2, To: 3}, {From: 3, To: 4}, {From: 5, To: 6}}; !slices.Equal(b.Rows, want) || len(b.Typed.Refused) > 0 {
		t.Errorf("rows %v, refused %v", b.Rows, b.Typed.Refused)
	}
	if o := r.outcomes[1]; o.Kind != sdk.Rejected || len(o.Rejected) != 1 || o.Rejected[0].Position != 1 {
		t.Errorf("%+v", o)
	}
}

func TestRefusalsGetALineAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		r := open(typed.New(typed.Config{Caps: keeps, Contracts: refuse(func(int64) bool { return true }), Logger: slog.New(slog.NewTextHandler(&log, nil))}), &fileSink{}, typed.Rebuild)
		for p := range int64(100) {
			r.deliver(1, p, p+1)
			time.Sleep(time.Second)
		}
		if strings.Count(log.String(), "\n") != 2 || !strings.Contains(log.String(), "so_far=61 contract=things reason=dq rule=amount stream=t/0 position=60") {
			t.Error(log.String())
		}
	})
}

func TestRetryOutlastsARefusalAndARegistry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &fileSink{answer: func(b *sdk.Batch, o *sdk.Outcome) {
			if b.Seq == 1 && o.Stream == stream(0) {
				o.Kind = sdk.Retryable
			}
		}}
		for p := range 3000 {
			sink.refused = append(sink.refused, sdk.RefusedRecord{ID: [16]byte{byte(p)}, Stream: stream(p % 3), Record: frame.Record{Position: int64(p)}})
		}
		contracts, back := refuse(func(p int64) bool { return p < 10 }), time.Now().Add(time.Minute)
		contracts.Unknown = func(s sdk.Stream) bool { return s == stream(1) && time.Now().Before(back) }
		tables := newTables(contracts, keeps, 0)
		defer tables.Close()
		err := tables.Retry(t.Context(), sink, sdk.Session{}, sdk.RefusedQuery{})
		if got := typedtest.Totals(tables); err != nil || !maps.Equal(got, map[string]int64{"clean": 2990, "dq": 10}) {
			t.Fatal(err, got)
		}
		for _, b := range sink.got {
			for _, row := range typedtest.CleanRows(b) {
				if !b.Typed.Retry || string(b.Frame.Value(row)) != "payload" || b.ID(row)[0] != byte(b.Frame.Position(row)) {
					t.Fatalf("batch %d, row %d: retry %t, payload %q, id %x", b.Seq, row, b.Typed.Retry, b.Frame.Value(row), b.ID(row))
				}
			}
		}
	})
}
