package lanes

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// The commits of the second tidying: a checkpoint and the three that follow it.
var tidied = []uint64{4, 5, 6, 7}

func pathOf(n uint64) string { return "_twg/" + linklog.Name(n, wrappedSuffix) }

func recordEach(t *testing.T, m *disk.Mem, from, next int64) *Store {
	t.Helper()
	s, _ := process(m)
	s.every = 3
	for p := from; p < next; p++ {
		record(t, s, sdk.CoverageRecord{Stream: streamA, Held: []coverage.Interval{span(p, p+1)}})
	}
	return s
}

// cutWhileTidying records ten positions and loses power before the last removals are
// synced. Those in the bit set have reached the disk.
func cutWhileTidying(t *testing.T, removed int) *world {
	t.Helper()
	w, dying := newWorld(), false
	w.m.Fail = func(op, name string) error {
		if dying {
			return disk.ErrKilled
		}
		dying = op == "remove" && name == pathOf(slices.Max(tidied))
		return nil
	}
	recordEach(t, w.m, 0, 10)
	w.m.Fail = nil
	w.cut(func(what string) bool {
		i := slices.IndexFunc(tidied, func(n uint64) bool { return what == "removal of "+pathOf(n) })
		return i >= 0 && removed>>i&1 == 1
	})
	return w
}

func missing(m *disk.Mem) (set int) {
	for i, n := range tidied {
		if m.Bytes(pathOf(n)) == nil {
			set |= 1 << i
		}
	}
	return set
}

func TestPowerCutKeepsAnySubsetOfRemovals(t *testing.T) {
	all := 1<<len(tidied) - 1
	for removed := range all + 1 {
		t.Run(fmt.Sprintf("%04b", removed), func(t *testing.T) {
			w := cutWhileTidying(t, removed)
			if _, err := w.dumb(); err != nil || missing(w.m) != removed {
				t.Errorf("%04b are missing, and the model says: %v", missing(w.m), err)
			}
			if got := lanesOf(t, recordEach(t, w.m, 10, 20), streamA); got != "[{0 20}] [] 0" {
				t.Errorf("coverage %s", got)
			}
			if got := missing(w.m); got != all {
				t.Errorf("the next tidying removed only %04b", got)
			}
		})
	}
}

func TestNoPowerCutExcusesAHoleAboveTheCheckpoint(t *testing.T) {
	w := cutWhileTidying(t, 0)
	s := recordEach(t, w.m, 10, 11)
	if err := s.dir.Remove(linklog.Name(s.log.Checkpoint()+1, wrappedSuffix)); err != nil {
		t.Fatal(err)
	}
	w.cut(func(string) bool { return true })
	if _, err := w.dumb(); err == nil {
		t.Error("the model accepts it")
	}
	s, _ = process(w.m)
	if _, err := s.Windows(t.Context(), lane); sdk.KindOf(err) != sdk.KindFatal {
		t.Errorf("the store says: %v", err)
	}
}
