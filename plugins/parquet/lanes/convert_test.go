package lanes

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

func hold(t *testing.T, s *Store, from, next int64) {
	t.Helper()
	record(t, s, sdk.CoverageRecord{Stream: streamA, Held: []coverage.Interval{span(from, next)}})
}

// plainLog begins a log as an earlier twg does, and returns a process that has
// continued it.
func plainLog(t *testing.T, m *disk.Mem) *Store {
	m.Put("_twg/000000000001.lanes", encoded(t, newEntry(ledger.Change{NextID: 1})))
	s, _ := process(m)
	hold(t, s, 0, 5)
	plan(t, s, window(streamA, 20, 30))
	if m.Bytes("_twg/000000000003.lanes") == nil {
		t.Fatal("a plain log was not continued as one")
	}
	return s
}

func TestConvertIsInterruptedAtEveryStep(t *testing.T) {
	for _, how := range []string{"kill", "power cut", "power cut that keeps some"} {
		for step, done := 0, false; !done && !t.Failed(); step++ {
			t.Run(fmt.Sprint(how, step), func(t *testing.T) {
				m := disk.NewMem()
				writer := plainLog(t, m)
				reader, _ := process(m)
				lanesOf(t, reader, streamA)
				done = convertUntil(t, m, step)
				if n := step; how != "kill" {
					m.PowerCut(func(string) bool { n++; return how != "power cut" && n%2 == 0 })
					writer, _ = process(m)
					reader, _ = process(m)
				}
				hold(t, writer, 5, 7)
				if !convertUntil(t, m, 1000) {
					t.Fatal("the next Convert fails")
				}
				hold(t, writer, 7, 9)
				checkConverted(t, m, reader)
			})
		}
	}
}

func convertUntil(t *testing.T, m *disk.Mem, steps int) (done bool) {
	s, dir := process(m)
	m.Fail = func(string, string) error {
		if steps--; steps < 0 {
			return disk.ErrKilled
		}
		return nil
	}
	defer func() { m.Fail = nil; dir.Kill() }()
	return s.Convert(t.Context()) == nil
}

func checkConverted(t *testing.T, m *disk.Mem, s *Store) {
	t.Helper()
	windows, err := s.Windows(t.Context(), lane)
	if got := lanesOf(t, s, streamA); got != "[{0 9}] [] 0" || len(windows) != 1 {
		t.Errorf("coverage %s, windows %v, %v", got, windows, err)
	}
	names, _ := s.dir.List()
	for _, name := range names {
		if len(m.Bytes("_twg/"+name)) > 0 && !strings.HasSuffix(name, ".parquet") {
			t.Errorf("%s is left", name)
		}
	}
}

func TestReadingLeavesTheFormOpen(t *testing.T) {
	m := disk.NewMem()
	reader, _ := process(m)
	lanesOf(t, reader, streamA)
	plainLog(t, m)
	if got := lanesOf(t, reader, streamA); got != "[{0 5}] [] 0" {
		t.Errorf("coverage %s", got)
	}
}

func TestConvertRefusesAnAbandonedWrappedLog(t *testing.T) {
	m := disk.NewMem()
	s, _ := process(m)
	hold(t, s, 100, 200)
	m.Delete("_twg/" + wrappedMark)
	if err := plainLog(t, m).Convert(t.Context()); err == nil || !strings.Contains(err.Error(), "out of date") {
		t.Errorf("got %v", err)
	}
}
