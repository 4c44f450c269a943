package sink

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

func numbered(i int) sdk.Stream {
	return sdk.Stream{Cluster: "c", Topic: fmt.Sprint("t", i/2), Incarnation: "i", Partition: int32(i % 2)}
}

// replayMany returns the positions of each window's rows as they came, and its spans.
func replayMany(t testing.TB, s *Sink, ws []sdk.Window) (rows [][]int64, spans []coverage.Set) {
	t.Helper()
	rows, spans = make([][]int64, len(ws)), make([]coverage.Set, len(ws))
	_, err := s.ReplayWindows(context.Background(), ws, func(b *sdk.Batch) error {
		sp := b.Spans[0]
		i := slices.IndexFunc(ws, func(w sdk.Window) bool { return w.Stream == sp.Stream && w.From <= sp.From && sp.Next <= w.Next })
		if i < 0 || len(spans[i].HeldWithin(coverage.Interval{From: sp.From, Next: sdk.MaxPosition})) > 0 {
			return fmt.Errorf("%+v is in no window, or out of order", sp)
		}
		spans[i].AddHeld(coverage.Interval{From: sp.From, Next: sp.Next})
		for row := range b.Frame.NumRecords() {
			p := b.Frame.Position(row)
			if p < sp.From || p >= sp.Next || !slices.Equal(b.IDs[16*row:][:16], appendID(nil, sp.Stream, p)) {
				return fmt.Errorf("position %d with id %x in %+v", p, b.IDs[16*row:][:16], sp)
			}
			rows[i] = append(rows[i], p)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return rows, spans
}

// Streams are written in any order, in tens of which some have no rows, into any files.
func TestReplayWindowsGivesEachWindowItsRowsInOrder(t *testing.T) {
	const streams, tens = 4, 6
	rapid.Check(t, func(rt *rapid.T) {
		s := newSink(t, disk.NewMem(), fmt.Sprintf(`,"row_group_rows":%d`, rapid.SampledFrom([]int{7, 25, 1000}).Draw(rt, "group")))
		ses := openSession(t, s, sdk.GranularityBatch)
		var held, filled [streams]coverage.Set
		for _, k := range rapid.SliceOfNDistinct(rapid.IntRange(0, streams*tens-1), 1, -1, rapid.ID).Draw(rt, "tens") {
			i, ten := k%streams, coverage.Interval{From: int64(k / streams * 10), Next: int64(k/streams*10 + 10)}
			held[i].AddHeld(ten)
			if rapid.IntRange(0, 4).Draw(rt, "rows") == 0 {
				ses.write(batchOf(t, numbered(i), sdk.Epoch{}, ten.From, ten.Next))
			} else {
				ses.write(full(t, numbered(i), sdk.Epoch{}, ten.From, ten.Next))
				filled[i].AddHeld(ten)
			}
			if rapid.IntRange(0, 5).Draw(rt, "seal") == 0 {
				ses.flush()
				ses.outcome(ses.seq)
			}
		}
		ses.flush()
		ses.outcome(ses.seq)
		var ws []sdk.Window
		for i := range streams {
			cuts := slices.Sorted(slices.Values(rapid.SliceOfNDistinct(rapid.Int64Range(0, tens*10), 4, 4, rapid.ID).Draw(rt, "cuts")))
			ws = append(ws, sdk.Window{Stream: numbered(i), From: cuts[2], Next: cuts[3]}, sdk.Window{Stream: numbered(i), From: cuts[0], Next: cuts[1]})
		}
		rows, spans := replayMany(t, s, ws)
		for k, w := range ws {
			in, want := coverage.Interval{From: w.From, Next: w.Next}, []int64(nil)
			for _, i := range filled[k/2].HeldWithin(in) {
				want = append(want, count(i.From, i.Next)...)
			}
			if !slices.Equal(rows[k], want) || !slices.Equal(spans[k].Held(), held[k/2].HeldWithin(in)) {
				rt.Fatalf("%+v: rows %v in %v, want %v in %v", w, rows[k], spans[k].Held(), want, held[k/2].HeldWithin(in))
			}
		}
	})
}

// interleaved writes files that each have one record of every stream.
func interleaved(t *testing.T, s *Sink, streams, files, size int) (ws []sdk.Window) {
	ses := openSession(t, s, sdk.GranularityBatch)
	for p := range int64(files) {
		for i := range streams {
			ses.write(batchOf(t, numbered(i), sdk.Epoch{}, p, p+1, frame.Record{Position: p, Value: make([]byte, size)}))
		}
		ses.flush()
		ses.outcome(ses.seq)
	}
	for i := range streams {
		ws = append(ws, sdk.Window{Stream: numbered(i), Next: int64(files)})
	}
	return ws
}

// A window's rows share a batch, unless those of all windows exceed sharedBytes.
func TestReplayWindowsHoldsBackABoundedAmount(t *testing.T) {
	for size, want := range map[int]int{100: 10, 100 << 10: 3} {
		s := newSink(t, disk.NewMem(), "")
		most := 0
		_, err := s.ReplayWindows(t.Context(), interleaved(t, s, 20, 10, size), func(b *sdk.Batch) error {
			most = max(most, b.Frame.NumRecords())
			return nil
		})
		if err != nil || most != want {
			t.Errorf("records of %d bytes: at most %d in a batch, want %d (%v)", size, most, want, err)
		}
	}
}

func TestReplayWindowsPassesAFileThatIsGone(t *testing.T) {
	m := disk.NewMem()
	s := newSink(t, m, "")
	ws := interleaved(t, s, 3, 5, 10)
	replayMany(t, s, ws)
	m.Delete(dirlog.FileName(3))
	if rows, spans := replayMany(t, s, ws); fmt.Sprint(rows, spans[2].Held()) != "[[0 1 3 4] [0 1 3 4] [0 1 3 4]] [{0 2} {3 5}]" {
		t.Error(rows, spans[2].Held())
	}
}
