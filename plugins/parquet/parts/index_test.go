package parts

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func must(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFolder(t *testing.T) Folder {
	dir, err := disk.Local(t.TempDir(), false)
	must(t, err)
	t.Cleanup(func() { dir.Close() })
	return Folder{dir, ".parquet"}
}

func (f Folder) write(t rapid.TB, p Part, spans ...footer.Span) {
	var b bytes.Buffer
	must(t, rawfile.NewWriter(&b, rawfile.Options{}).Finish(&footer.Footer{CommitID: [16]byte{1}, Kind: footer.Record, Spans: spans}))
	must(t, os.WriteFile(filepath.Join(f.Dir.Path(), f.Name(p)), b.Bytes(), 0o600))
}

func spanOf(partition int32, from, length int64) footer.Span {
	return footer.Span{Stream: sdk.Stream{Cluster: "c", Topic: "t", Partition: partition}, Interval: coverage.Interval{From: from, Next: from + length}}
}

func liveHeap() int64 {
	runtime.GC()
	runtime.GC() // the second empties the pools
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestASpanTakesAFewBytes(t *testing.T) {
	const files, streams = 500, 100
	x := &Index{Folder: newFolder(t)}
	for n := range int64(files) {
		var spans []footer.Span
		for p := range int32(streams) {
			spans = append(spans, spanOf(p, 1e9+n*1000, 1000))
		}
		x.Folder.write(t, Of(uint64(n+1)), spans...)
	}
	before := liveHeap()
	must(t, x.Reload(t.Context(), files))
	each, s := float64(liveHeap()-before)/(files*streams), spanOf(7, 1e9+300_000, 1000)
	t.Logf("%.1f bytes", each)
	if got := x.Within(s.Stream, s.Interval); each > 12 || !slices.Equal(got, []Piece{{Of(301), s.Interval}}) {
		t.Errorf("%.1f bytes for each span; found %v", each, got)
	}
}

func TestTheNewestPartCountsWhilePartsComeAndGo(t *testing.T) {
	folder, all := newFolder(t), spanOf(0, 0, 100)
	rapid.Check(t, func(t *rapid.T) {
		x, spans := &Index{Folder: folder}, map[uint64]footer.Span{}
		for range 12 {
			n := rapid.Uint64Range(1, 6).Draw(t, "commit")
			if delete(spans, n); rapid.Bool().Draw(t, "written anew") {
				spans[n] = spanOf(0, rapid.Int64Range(0, 20).Draw(t, "from"), rapid.Int64Range(1, 9).Draw(t, "length"))
				folder.write(t, Of(n), spans[n])
				x.forget(Of(n))
			}
			var ps []Part
			var want []Piece
			for _, n := range slices.Sorted(maps.Keys(spans)) {
				ps, want = append(ps, Of(n)), append(want, Piece{Of(n), spans[n].Interval})
			}
			must(t, x.Load(t.Context(), ps))
			if got := x.Within(all.Stream, all.Interval); !maps.Equal(byPosition(got), byPosition(want)) {
				t.Fatalf("found %v in %v", got, want)
			}
		}
	})
}

func byPosition(pieces []Piece) map[int64]Part {
	out := map[int64]Part{}
	for _, p := range pieces {
		for at := p.From; at < p.Next; at++ {
			out[at] = p.Part
		}
	}
	return out
}

func TestExtentsAreFoundInAnyOrder(t *testing.T) {
	interval := rapid.Custom(func(t *rapid.T) coverage.Interval {
		return spanOf(0, rapid.Int64Range(0, sdk.MaxPosition).Draw(t, "from"), rapid.Int64Range(1, 1e12).Draw(t, "length")).Interval
	})
	rapid.Check(t, func(t *rapid.T) {
		var es extents
		var want []extent
		in := interval.Draw(t, "wanted")
		for range 200 {
			e := extent{rapid.Uint64Max(maxCommit).Draw(t, "commit"), interval.Draw(t, "held")}
			if es = es.with(e); e.From < in.Next && in.From < e.Next {
				want = append(want, extent{e.commit, overlap(e.Interval, in)})
			}
		}
		if got := es.within(in); !slices.Equal(got, want) {
			t.Fatalf("found %v, want %v", got, want)
		}
	})
}
