//go:build services && soak

package manystreams

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/host/memory"
	"github.com/twg-io/twg/test/rig"
)

// Files are written, delivered and deleted. Only Parquet may remember them in memory.
func TestSoakEndedFilesLeaveHostAndPostgres(t *testing.T) {
	const rounds, mostGrowth = 30, 24 << 20
	s := newScene(t)
	s.reading = "quiet_after = \"1s\"\npoll_interval = \"100ms\""
	s.windowRows = files * lines
	h := rig.Run(t, bin, s.pipeline("postgres", true))
	early := s.spool(h, 0, rounds/3)
	s.spool(h, rounds/3, 2*rounds/3)
	late := s.spool(h, 2*rounds/3, rounds)
	h.Stop()
	for name := range late {
		growth := late[name] - early[name]
		t.Logf("%s: %d MiB, and %d bytes more for each file", name, early[name]>>20, growth/(files*rounds*2/3))
		if name != "parquet" && growth > mostGrowth {
			t.Errorf("%s grew by %d MiB", name, growth>>20)
		}
	}
	if all, different := s.lakeRows(); all != rounds*files*lines || different != all {
		t.Errorf("the lake has %d rows, %d of them different", all, different)
	}
}

// spool runs those rounds, and returns the least memory of each program in their second half.
func (s *scene) spool(h *rig.Host, from, next int) map[string]int64 {
	least := map[string]int64{"twg": math.MaxInt64, "file-source": math.MaxInt64, "postgres": math.MaxInt64, "parquet": math.MaxInt64}
	for round := from; round < next; round++ {
		s.deliverAndDelete(h, round)
		for name := range least {
			if round >= (from+next)/2 {
				least[name] = min(least[name], s.resident(h, name))
			}
		}
	}
	return least
}

func (s *scene) deliverAndDelete(h *rig.Host, round int) {
	if round > 0 {
		s.write(round * files)
	}
	h.Eventually("the last line of each file", func() bool {
		return s.count(fmt.Sprint("select count(*) from latest where n = ", lines, " and id >= ", round*files)) == files
	})
	for id := range files {
		must(s.t, os.Remove(filepath.Join(s.logs, fmt.Sprint(round*files+id))))
	}
}

// resident is the memory of the host, or of all processes of a plugin.
func (s *scene) resident(h *rig.Host, name string) int64 {
	pids := []int{h.Cmd.Process.Pid}
	if name != "twg" {
		pids = h.Plugins(name)
	}
	with, err := (&memory.Reader{PIDs: func() []int { return pids }}).Read()
	must(s.t, err)
	without, err := new(memory.Reader).Read() // both count this process
	must(s.t, err)
	return with.Resident - without.Resident
}
