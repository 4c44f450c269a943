package released

import (
	"encoding/json"
	"path/filepath"
)

// status is what "twg status --json" says of a pipeline with one stream.
type status struct {
	Streams []struct {
		Raw struct {
			FirstHole int64 `json:"first_hole"`
			Floor     int64
			Held      int64
		}
		Lanes []lane
	}
	Windows []window
	Backlog struct{ Windows, Positions, Lag, Live, Lost int64 }
}

type lane struct {
	Sink                 string
	FirstHole            int64 `json:"first_hole"`
	LiveFloor            int64 `json:"live_floor"`
	Held, Holes, Missing int64
	SetAside             int64 `json:"set_aside"`
	Lost                 int64
}

type window struct {
	ID          uint64
	Sink, State string
	From, Next  int64
	Fence       uint64
}

func (w *world) status(programs, file string) status {
	w.t.Helper()
	var said struct{ Pipelines []status }
	must(w.t, json.Unmarshal([]byte(output(w.t, w.dir, both, filepath.Join(programs, "twg"), "status", "--json", file)), &said))
	if len(said.Pipelines) != 1 {
		w.t.Fatalf("status of %d pipelines", len(said.Pipelines))
	}
	return said.Pipelines[0]
}

func (s status) lane(sink string) lane {
	for _, x := range s.Streams {
		for _, l := range x.Lanes {
			if l.Sink == sink {
				return l
			}
		}
	}
	return lane{}
}

func (s status) inWindow(sink string) bool {
	return s.windows(sink, "claimed") > 0 && s.windows(sink, "open") > 0
}

func (s status) windows(sink, state string) (n int) {
	for _, x := range s.Windows {
		if x.Sink == sink && x.State == state {
			n++
		}
	}
	return n
}
