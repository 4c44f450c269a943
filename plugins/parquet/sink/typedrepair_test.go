package sink

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/repair"
)

// partlyBounded has three files in each table, whose first row group lacks bounds.
func partlyBounded(t *testing.T) world {
	w := world{t, disk.NewMem(), true}
	w.startWith(appending+`,"row_group_rows":1`, contractA, contractB).fill(0, 6, 12, 18)
	for _, name := range w.tableFiles() {
		file := w.mem.Bytes(name)
		meta, body, err := footer.Metadata(bytes.NewReader(file), int64(len(file)))
		w.must(err)
		s := &meta.RowGroups[0].Columns[0].MetaData.Statistics
		s.MinValue, s.MaxValue = nil, nil
		w.mem.Put(name, slices.Concat(file[:body], got(footer.Reseal(meta))))
	}
	return w
}

// tableFiles leaves out the headers.
func (w world) tableFiles() (names []string) {
	for _, folder := range []string{"a/", "b/"} {
		for _, name := range slices.DeleteFunc(w.names(folder), func(s string) bool { return !strings.HasSuffix(s, ".parquet") })[1:] {
			names = append(names, folder+name)
		}
	}
	return names
}

func (a *actor) repair() error {
	report, err := repair.Run(a.t.Context(), steppedDir{a.process, a}, repair.Options{})
	if len(report.Damaged) > 0 || report.OldWriter {
		return fmt.Errorf("%+v", report)
	}
	return err
}

func (w world) needsRepairs(want int) error {
	report, err := repair.Run(w.t.Context(), w.mem.Dir(), repair.Options{DryRun: true})
	if err == nil && (report.Repaired != want || report.Damaged != nil || report.OldWriter) {
		err = fmt.Errorf("%+v, want %d to repair", report, want)
	}
	return err
}

func TestTypedRepairLeavesOnlyADamagedFile(t *testing.T) {
	w := partlyBounded(t)
	w.must(w.needsRepairs(6))
	name := w.tableFiles()[1]
	w.mem.Bytes(name)[10] ^= 1
	w.fails(w.start().repair(), path.Base(name))
	w.mem.PowerCut(func(string) bool { return false })
	w.must(w.needsRepairs(1))
}

func TestTypedRepairIsDisturbedAtEveryStep(t *testing.T) {
	w, always := partlyBounded(t), func(string) bool { return true }
	check := func(a *actor, err error) error {
		return cmp.Or(err, samePositions("rows before healing", a.visible(), w.visible()), a.holds(0, 18), a.needsRepairs(0))
	}
	everyStep(t, w, "a merge within a repair", always, func(a *actor) error { return a.start().merge() }, (*actor).repair, check)
	everyStep(t, w, "a repair within a merge", always, func(a *actor) error { return a.start().repair() }, (*actor).merge, check)
	for name, die := range deaths {
		everyStep(t, w, name, always, die, (*actor).repair, func(a *actor, _ error) error { return check(a, a.start().repair()) })
	}
}

func TestTypedRepairNoticesAnOldWriter(t *testing.T) {
	w := partlyBounded(t)
	old := w.mem.Bytes(w.tableFiles()[0])
	report, err := repair.Run(t.Context(), w.mem.Dir(), repair.Options{Progress: func(int, int) { w.mem.Put("a/000000000099.parquet", old) }})
	if err != nil || !report.OldWriter {
		t.Errorf("%+v, %v", report, err)
	}
}
