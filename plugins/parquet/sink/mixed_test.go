package sink

import (
	"cmp"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

func TestAnotherLogsMergedFileCostsNoRow(t *testing.T) {
	other := world{t, disk.NewMem(), false}
	other.must(other.start().fill(0, 1, 2, 3).merge())
	merged := other.names("")[0]
	for name, checkpoint := range map[string]bool{"ahead of the log": false, "behind a checkpoint": true} {
		t.Run(name, func(t *testing.T) {
			w := world{t, disk.NewMem(), false}
			a := w.start().fill(0, 3, 6, 9, 12)
			if checkpoint {
				w.must(a.Sink.dir.Log.Links().AppendCheckpoint(t.Context()))
			}
			w.mem.Put(merged, other.mem.Bytes(merged))
			w.fails(a.merge(), merged)
			_, err := a.Prune(t.Context(), []sdk.Prune{{Stream: streamA, Below: 12}}, false)
			w.fails(err, merged)
			if err := w.start().write(0, 12); !checkpoint {
				w.fails(err, merged+" does not belong")
			}
			w.mem.Delete(merged)
			w.must(w.holds(0, 12))
		})
	}
}

func TestAnotherLogsMergedFileIsNoLeftover(t *testing.T) {
	w, other := world{t, disk.NewMem(), false}, world{t, disk.NewMem(), false}
	w.must(cmp.Or(other.start().fill(0, 1, 2).merge(), w.start().fill(2, 3, 4, 5).merge()))
	w.mem.Put(other.names("")[0], other.mem.Bytes(other.names("")[0]))
	w.must(cmp.Or(w.start().merge(), samePositions("rows", w.visible(), count(0, 5))))
}

func TestADamagedLeftoverIsRemoved(t *testing.T) {
	w := world{t, disk.NewMem(), false}
	w.start().fill(0, 1, 2)
	w.dieBeforeRemoving()
	w.mem.Put(dirlog.FileName(1), nil)
	w.must(cmp.Or(w.start().merge(), w.holds(0, 2)))
}

func TestAnIdleHostHealsASleepersFileAtItsLastNumber(t *testing.T) {
	w, sleeper := world{t, disk.NewMem(), false}, world{t, disk.NewMem(), false}
	idle := w.start().fill(0, 1, 2)
	w.must(w.start().fill(2, 3, 4).merge())
	sleeper.start().fill(0, 1, 9)
	w.mem.Put(dirlog.FileName(2), sleeper.mem.Bytes(dirlog.FileName(2)))
	w.must(idle.merge())
	w.hasFiles("", "1-4 5")
}

func TestAMergedFileWithoutItsLogIsRefused(t *testing.T) {
	w := world{t, disk.NewMem(), false}
	w.must(w.start().fill(0, 1, 2, 3).merge())
	w.mem.Delete(dirlog.FileName(4))
	w.fails(w.start().write(0, 9), "does not belong")
	w.hasFiles("", "1-3")
}

func TestAFileThatWasAwayIsNamedAndReplayedOnceItIsBack(t *testing.T) {
	w, said, name := world{t, disk.NewMem(), false}, hearLog(t), dirlog.FileName(2)
	a := w.start().fill(0, 1, 2, 3)
	content := w.mem.Bytes(name)
	w.mem.Delete(name)
	w.must(samePositions("replayed", got(a.replayed()), []int64{0, 2}))
	w.mem.Put(name, content)
	w.must(samePositions("replayed", got(a.replayed()), count(0, 3)))
	if strings.Count(said.String(), name) != 1 {
		t.Errorf("want one warning of %s: %s", name, said)
	}
}

func TestALogThatIsMountedOverAnotherIsReadAnew(t *testing.T) {
	w, mounted := world{t, disk.NewMem(), false}, world{t, disk.NewMem(), false}
	a := w.start().fill(0, 9)
	mounted.start().fill(0, 1, 2, 3)
	for _, name := range mounted.names("") {
		w.mem.Put(name, mounted.mem.Bytes(name))
	}
	held, err := a.Held(t.Context(), []sdk.Stream{streamA})
	if err != nil || held[0].Set.FirstHole() != 3 {
		t.Fatalf("holds %+v, %v", held, err)
	}
	w.must(cmp.Or(a.write(0, 9), w.holds(0, 9)))
}

func TestAStartWarnsOfAHoleInATable(t *testing.T) {
	w, said := world{t, disk.NewMem(), true}, hearLog(t)
	w.must(w.start().fill(0, 6, 12).merge())
	if w.start().fill(12, 18); said.Len() > 0 {
		t.Fatalf("merged files are not missing: %s", said)
	}
	middle := w.names("a")[2]
	w.start().fill(18, 21, 24)
	w.mem.Delete("a/" + middle)
	if w.start().fill(24, 30); !strings.Contains(said.String(), "files=1") || !strings.Contains(said.String(), middle) {
		t.Errorf("want a warning of %s: %s", middle, said)
	}
}
