package sink

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/repair"
	"github.com/twg-io/twg/sdk"
)

// aged is a file with the faults of an earlier twg. test/readback has real ones.
func aged(t *testing.T, file []byte) []byte {
	t.Helper()
	meta, body, err := footer.Metadata(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	meta.Schema[1].LogicalType.Value = &format.UUIDType{}
	for _, group := range meta.RowGroups {
		for _, c := range group.Columns {
			clear(c.MetaData.PathInSchema)
		}
	}
	end, err := footer.Reseal(meta)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Concat(file[:body], end)
}

// soundFiles are a log of an epoch and three files of ten rows.
func soundFiles(t *testing.T) map[string][]byte {
	m := disk.NewMem()
	s := newSink(t, m, "")
	e := acquire(t, s, "host", streamA)
	ses := openSession(t, s, sdk.GranularityRecord)
	for p := int64(0); p < 30; p += 10 {
		ses.outcome(ses.write(full(t, streamA, e, p, p+10)))
	}
	files := map[string][]byte{}
	for n := range uint64(4) {
		files[dirlog.FileName(n+1)] = m.Bytes(dirlog.FileName(n + 1))
	}
	return files
}

func agedDirectory(t *testing.T, files map[string][]byte) *disk.Mem {
	m := disk.NewMem()
	for name, file := range files {
		m.Put(name, aged(t, file))
	}
	return m
}

func TestRepairFailsAtEveryStep(t *testing.T) {
	files := soundFiles(t)
	for _, cause := range []error{disk.ErrKilled, syscall.ENOSPC} {
		for _, kept := range []string{"nothing", "link", "removal"} {
			for step, done := 0, false; !done; step++ {
				m, left := agedDirectory(t, files), step
				m.Fail = func(string, string) error {
					if left--; left < 0 {
						return cause
					}
					return nil
				}
				_, err := repair.Run(t.Context(), m.Dir(), repair.Options{})
				m.Fail, done = nil, err == nil
				m.PowerCut(func(what string) bool { return strings.HasPrefix(what, kept) })
				finishRepair(t, fmt.Sprintf("%v at step %d, a power cut keeps %s", cause, step, kept), m, files, done)
			}
		}
	}
}

func finishRepair(t *testing.T, when string, m *disk.Mem, want map[string][]byte, wasDone bool) {
	t.Helper()
	log, err := dirlog.Open(t.Context(), m.Dir())
	if err != nil {
		t.Fatalf("%s: %v", when, err)
	}
	needed, _ := repair.Needed(t.Context(), log)
	report, err := repair.Run(t.Context(), m.Dir(), repair.Options{})
	names, _ := m.Dir().List()
	if err != nil || needed != (report.Repaired > 0) || wasDone && needed || len(names) != len(want) {
		t.Fatalf("%s: needed %t, %+v, %v, files %q", when, needed, report, err, names)
	}
	for name, file := range want {
		if !bytes.Equal(m.Bytes(name), file) {
			t.Fatalf("%s: %s is not what a new file would be", when, name)
		}
	}
}

func TestRepairLeavesADamagedFileAndGoesOn(t *testing.T) {
	m, name := agedDirectory(t, soundFiles(t)), dirlog.FileName(3)
	m.Bytes(name)[40] ^= 1
	damaged := bytes.Clone(m.Bytes(name))
	report, err := repair.Run(t.Context(), m.Dir(), repair.Options{})
	if err != nil || report.Repaired != 3 || !strings.Contains(fmt.Sprint(report.Damaged), name) || !bytes.Equal(m.Bytes(name), damaged) {
		t.Errorf("%+v, %v", report, err)
	}
}

// interruptedDir lets something happen just before each file is replaced.
type interruptedDir struct {
	disk.Dir
	before func(name string)
}

func (d interruptedDir) Replace(from, to string) error {
	d.before(to)
	return d.Dir.Replace(from, to)
}

func TestRepairBesideAPrune(t *testing.T) {
	m := agedDirectory(t, soundFiles(t))
	report, err := repair.Run(t.Context(), interruptedDir{m.Dir(), func(name string) {
		if name == dirlog.FileName(3) {
			prune(t, newSink(t, m, ""), false, sdk.Prune{Stream: streamA, Below: 20})
		}
	}}, repair.Options{})
	if got := positions(rows(t, m.Dir())); err != nil || report.Repaired != 1 || !slices.Equal(got, count(20, 30)) {
		t.Errorf("%+v, %v, positions %v", report, err, got)
	}
}

func TestRepairNoticesAnOldWriter(t *testing.T) {
	m, last := agedDirectory(t, soundFiles(t)), dirlog.FileName(4)
	late := m.Bytes(last)
	m.Delete(last)
	report, err := repair.Run(t.Context(), interruptedDir{m.Dir(), func(string) { m.Put(last, late) }}, repair.Options{})
	if err != nil || !report.OldWriter {
		t.Errorf("%+v, %v", report, err)
	}
}

func TestRepairAndMergeMeetAtEveryStep(t *testing.T) {
	w := world{t, disk.NewMem(), false}
	smallAndLarge(w)
	for _, name := range w.names("") {
		w.mem.Put(name, aged(t, w.mem.Bytes(name)))
	}
	mend := func(a *actor) error {
		report, err := repair.Run(t.Context(), steppedDir{a.process, a}, repair.Options{})
		if len(report.Damaged) > 0 || report.OldWriter {
			return fmt.Errorf("%+v", report)
		}
		return err
	}
	check := func(a *actor, err error) error {
		return cmp.Or(err, samePositions("rows before healing", a.visible(), count(0, 24)), a.holds(0, 24), a.allRepaired())
	}
	always := func(string) bool { return true }
	everyStep(t, w, "a merge within a repair", always, func(a *actor) error { return a.start().merge() }, mend, check)
	everyStep(t, w, "a repair within a merge", always, func(a *actor) error { return mend(a.start()) }, (*actor).merge, check)
}

func (w world) allRepaired() error {
	for _, name := range w.names("") {
		if file := w.mem.Bytes(name); strings.HasSuffix(name, ".parquet") && got(rawfile.PlanRepair(bytes.NewReader(file), int64(len(file)))) != nil {
			return fmt.Errorf("%s still needs a repair", name)
		}
	}
	return nil
}
