//go:build services

package manystreams

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

// The secondaries are new. Their rebuilding is interrupted twice by the death of the
// host and twice by that of its sinks.
func TestSecondariesAreRebuiltFromManyFilesThroughKills(t *testing.T) {
	for _, gate := range []string{"postgres", "parquet"} {
		t.Run(gate+" gates", func(t *testing.T) {
			s := newScene(t)
			rig.Run(t, bin, "--until-caught-up", s.pipeline(gate, false)).Wait()
			file := s.pipeline(gate, true)
			for range 2 {
				h := rig.Run(t, bin, file)
				s.awaitProgress(h)
				for _, pid := range append(h.Plugins("postgres"), h.Plugins("parquet")...) {
					_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
				}
				s.awaitProgress(h)
				h.KillAll()
			}
			if s.upserted() == files {
				t.Fatal("all was rebuilt before the last kill")
			}
			rig.Run(t, bin, "--until-caught-up", file).Wait()
			s.wantAll()
		})
	}
}

func (s *scene) upserted() int { return s.count("select count(*) from latest") }

// awaitProgress waits for more rows than the lone window at a session's start brings.
func (s *scene) awaitProgress(h *rig.Host) {
	before := s.upserted()
	h.Eventually("more rows", func() bool { return s.upserted() > min(before+10, files-1) })
}

func (s *scene) wantAll() {
	all, different := s.lakeRows()
	got := fmt.Sprint(all, different, s.count("select count(*) from lines"), s.count("select count(distinct value) from lines"))
	if want := fmt.Sprint(files*lines, files*lines, files*lines, files*lines); got != want {
		s.t.Errorf("rows and different rows of the lake and the table: %s, want %s", got, want)
	}
	if n := s.count(fmt.Sprint("select count(*) from latest where n = ", lines)); n != files {
		s.t.Errorf("%d of %d keys have their last line", n, files)
	}
	if n := len(s.lakeFiles()); n > files/10 {
		s.t.Errorf("the lake has %d files for %d streams", n, files)
	}
}
