package sink

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/sdk"
)

// hasFiles compares the names in a folder, without zeros in front and suffixes.
func (w world) hasFiles(folder, want string) {
	w.t.Helper()
	names := slices.DeleteFunc(w.names(folder), linklog.IsTemp)
	if have := regexp.MustCompile(`\b0+|\.\w+`).ReplaceAllString(strings.Join(names, " "), ""); have != want {
		w.t.Fatalf("files %s, want %s", have, want)
	}
}

func TestMergeKeepsEpochsAndCursors(t *testing.T) {
	bothKinds(t, func(t *testing.T, w world) {
		old, owner := w.start(), w.start()
		stale, epoch := acquire(t, old.Sink, "old", streamA), acquire(t, owner.Sink, "new", streamA)
		for p := range int64(3) {
			b := w.convert(full(t, streamA, epoch, 4*p, 4*p+4), third)
			b.Cursors = []sdk.Cursor{{Stream: streamA, Position: 4*p + 4, Token: []byte("here")}}
			w.must(owner.send(b))
		}
		w.must(w.start().merge())
		if c := got(w.start().Cursors(t.Context(), []sdk.Stream{streamA})); len(c) != 1 || c[0].Position != 12 {
			t.Errorf("cursors %v", c)
		}
		w.fails(old.send(w.convert(full(t, streamA, stale, 12, 20), third)), "fenced")
		w.must(owner.send(w.convert(full(t, streamA, epoch, 10, 14), third)))
		w.must(w.holds(0, 14))
	})
}

func TestMergedFilesArePruned(t *testing.T) {
	w := world{t, disk.NewMem(), false}
	smallAndLarge(w)
	a := w.start()
	w.must(cmp.Or(readWhole(a), w.start().merge(), w.start().merge()))
	w.hasFiles("", "1-2 3-3 4-5 6")
	if p := got(a.Prune(t.Context(), []sdk.Prune{{Stream: streamA, Below: 22}}, false))[0]; p.RawFloor != 18 || p.Rows != 18 {
		t.Errorf("pruned %+v", p)
	}
	w.must(cmp.Or(a.write(0, 25), a.merge(), w.holds(18, 25)))
	w.hasFiles("", "4-8 9")
}

func TestPruneWaitsForAMerge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := world{t, disk.NewMem(), false}
		a := w.start().fill(0, 3, 6)
		pruned := make(chan []sdk.Pruned, 1)
		a.at(0, changes, func() {
			go func() { pruned <- got(w.start().Prune(t.Context(), []sdk.Prune{{Stream: streamA, Below: 6}}, false)) }()
			synctest.Wait()
			w.fails(w.start().merge(), "another merge")
		})
		w.must(a.merge())
		if p := <-pruned; p[0].Rows != 6 || len(w.visible()) > 0 {
			t.Errorf("pruned %+v, left %v", p, w.visible())
		}
	})
}

func TestARunningSinkHealsAMergeThatDied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := world{t, disk.NewMem(), false}
		openSession(t, w.start().fill(0, 1, 2).Sink, sdk.GranularityBatch)
		w.dieBeforeRemoving()
		w.must(samePositions("rows", w.visible(), []int64{0, 0, 1, 1}))
		time.Sleep(healEvery + time.Second)
		w.must(samePositions("rows", w.visible(), []int64{0, 1}))
	})
}

func (w world) dieBeforeRemoving() {
	a := w.start()
	a.at(0, func(op string) bool { return op == "remove" }, a.process.Kill)
	w.fails(a.merge(), "dead")
}

func TestDamageCostsNoSoundFile(t *testing.T) {
	w := world{t, disk.NewMem(), false}
	w.start().fill(0, 1, 2)
	w.mem.Bytes(dirlog.FileName(2))[10] ^= 1
	w.fails(w.start().merge(), dirlog.FileName(2)+": its pages are damaged")
	w.mem.Bytes(dirlog.FileName(2))[10] ^= 1
	w.dieBeforeRemoving()
	w.mem.Bytes(w.names("")[1])[10] ^= 1 // the merged file, after its temporary name
	w.fails(w.start().merge(), "its pages are damaged")
	w.hasFiles("", "1-3 1 2 3 4")
}

func TestAFileThatIsPutBackStays(t *testing.T) {
	bothKinds(t, func(t *testing.T, w world) {
		a := w.start().fill(0, 3, 6, 9, 12, 15)
		w.must(a.Sink.dir.Log.Links().AppendCheckpoint(t.Context()))
		name := map[bool]string{false: dirlog.FileName(3), true: "a/" + dirlog.FileName(5)}[w.typed]
		content := w.mem.Bytes(name)
		w.mem.Delete(name)
		w.must(a.merge())
		w.mem.Put(name, content)
		w.must(cmp.Or(a.merge(), w.holds(0, 15)))
	})
}

func TestTheSinkMergesByItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := world{t, disk.NewMem(), false}
		a := w.startWith(`,"merge_after_files":3`).fill(0, 1, 2)
		w.hasFiles("", "1 2")
		a.fill(2, 3, 4)
		w.hasFiles("", "1-3 4 5")
		w.must(w.holds(0, 4))
	})
}

func TestRawFilesOfDifferentDaysStayApart(t *testing.T) {
	dir, a := t.TempDir(), &actor{world: world{t: t}, Sink: New()}
	configure(t, a.Sink, dir, "")
	a.fill(0, 1, 2, 3, 4)
	for n := range uint64(2) {
		a.must(os.Chtimes(filepath.Join(dir, dirlog.FileName(n+1)), time.Time{}, time.Now().AddDate(0, 0, -2)))
	}
	a.must(cmp.Or(a.merge(), a.merge()))
	if merged := got(filepath.Glob(dir + "/*-*.parquet")); len(merged) != 2 {
		t.Errorf("merged into %v", merged)
	}
}

// A sleeper links a freed number and dies before it can take it back. A second one must not
// take that file for the predecessor that it knew.
func TestTwoSleepersLinkFreedNumbers(t *testing.T) {
	w := world{t, disk.NewMem(), false}
	first, second := w.start().fill(0, 1), w.start()
	isLink := func(op string) bool { return op == "link" }
	asleep, wake, answer := make(chan struct{}), make(chan struct{}), make(chan error)
	first.at(0, isLink, func() {
		second.fill(1, 2).at(0, isLink, func() { close(asleep); <-wake })
		go func() { answer <- second.write(5, 6) }()
		<-asleep
		w.must(w.start().fill(2, 3, 4, 5).merge())
		first.at(0, func(string) bool { return true }, first.process.Kill)
	})
	w.fails(first.write(1, 2), "dead")
	w.hasFiles("", "1-5 2 6")
	close(wake)
	w.fails(<-answer, "is gone")
	w.must(w.holds(0, 5))
}
