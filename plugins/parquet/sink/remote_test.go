package sink

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

type mounted struct {
	disk.Dir
	remote bool
}

func (m mounted) Remote() bool { return m.remote }

func sinkOnMount(t *testing.T, m *disk.Mem, remote bool, set string) *Sink {
	s := NewOn(func(string, bool) (disk.Dir, error) { return mounted{m.Dir(), remote}, nil })
	configure(t, s, "mem", set)
	return s
}

func wantCaveat(t *testing.T, err error, finding string, want bool) {
	t.Helper()
	before, _, found := strings.Cut(fmt.Sprint(err), finding)
	if !found || strings.Contains(before, "move nothing") != want {
		t.Errorf("want %q, after a caveat: %v; got %v", finding, want, err)
	}
}

func TestARemoteMountIsSuspectedBeforeTheFiles(t *testing.T) {
	for _, c := range []struct {
		typed   bool
		finding string
		meddle  func(world)
	}{
		{false, "is missing", func(w world) { w.mem.Delete(dirlog.FileName(2)) }},
		{false, "does not belong", func(w world) { w.mem.Put("000000000001-000000000009.parquet", w.mem.Bytes(dirlog.FileName(2))) }},
		{true, "is missing", func(w world) { w.mem.Delete("a/" + slices.Max(w.names("a"))) }},
		{true, "does not come from", func(w world) { w.mem.Delete("_log/" + slices.Max(w.names("_log"))) }},
	} {
		w, set := world{t, disk.NewMem(), c.typed}, ""
		if c.typed {
			set = `,"mode":"append"`
		}
		w.start().fill(0, 6, 12, 18)
		c.meddle(w)
		for _, remote := range []bool{false, true} {
			_, err := sinkOnMount(t, w.mem, remote, set).Open(t.Context(), sdk.Session{})
			wantCaveat(t, err, c.finding, remote)
		}
	}
}

func TestARemoteMountIsSuspectedWhenACommitsFileVanishes(t *testing.T) {
	for _, remote := range []bool{false, true} {
		m := disk.NewMem()
		s := sinkOnMount(t, m, remote, "")
		got(s.Acquire(t.Context(), "host", []sdk.Stream{streamA}))
		failing(m, "link", syscall.ENOENT)
		_, err := s.Acquire(t.Context(), "host", []sdk.Stream{streamA})
		wantCaveat(t, err, "no such file", remote)
	}
}
