package main

import (
	"context"
	"fmt"
	"os"
	"strings"
)

// lanesRow refuses half of the records, with a quarantine and an audit trail.
const lanesRow = "lanes"

// trouble is what is wrong with a lane during a run.
type trouble struct{ lane, state string }

func (t trouble) String() string { return t.lane + " " + t.state }

var (
	noTrouble = trouble{"both", "healthy"}
	troubles  = []trouble{{"quarantine", "down"}, {"quarantine", "full"}, {"audit", "down"}, {"audit", "full"}}
)

func (t trouble) rawRate() string   { return "raw, " + t.String() }
func (t trouble) cleanRate() string { return "into the clean table live, " + t.String() }

func (h *harness) lanesPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	s := sample{}
	var steps []func() error
	for _, tr := range append([]trouble{noTrouble}, troubles...) {
		steps = append(steps, func() error { return h.runLanes(ctx, c, tr, s) })
	}
	return s, inOrder(swap, steps)
}

func (h *harness) runLanes(ctx context.Context, c benchCase, tr trouble, into sample) error {
	t, err := h.fresh(ctx, c)
	if err == nil && tr.state == "down" {
		err = takeAway(t, tr.lane)
	}
	if err != nil {
		return err
	}
	l, err := h.runLive(ctx, t, lanesTopology(t, tr), c.topic, false)
	if err != nil {
		return err
	}
	if x := l.lanes[tr.lane]; tr.state == "full" && x.Shed == 0 || tr.state == "down" && x.Delivered > 0 {
		return fmt.Errorf("wrong result: %s, and yet %+v", tr, x)
	}
	into[tr.rawRate()] = l.rowsPerSecond
	into[tr.cleanRate()] = l.rowsPerSecond * float64(l.lanes["clean"].Delivered) / float64(t.records())
	return os.RemoveAll(t.dir)
}

func lanesTopology(t task, tr trouble) topology {
	contract := strings.Replace(orderContract(), "\n", "\n  rule \"enough\" { expr = \"quantity >= 50\" }\n", 1)
	top := topology{role: "ingest", topics: t.topics, contract: contract}
	for _, name := range []string{"clean", "quarantine", "audit"} {
		s := lake(t, name)
		s.config += "      mode = \"append\"\n"
		if name != "clean" {
			s.role = name
		}
		if tr == (trouble{name, "full"}) {
			s.buffer = "2MiB"
		}
		top.secondaries = append(top.secondaries, s)
	}
	return top
}

func concludeLanes(s *scenario) {
	idle := s.least(noTrouble.cleanRate()) == 0
	for _, rate := range []func(trouble) string{trouble.rawRate, trouble.cleanRate} {
		s.show("rows/s", rate(noTrouble))
		for _, tr := range troubles {
			s.judge(atLeast(rate(tr)+", to healthy", s.ratio(rate(tr), rate(noTrouble)), minDeadRatio).
				unless(idle, "the clean table got nothing live: this machine is too slow or too busy"))
		}
	}
}
