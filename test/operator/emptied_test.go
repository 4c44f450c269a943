//go:build services

package operator

import (
	"os"
	"strings"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

func idleHost(w *world) *rig.Host {
	w.sh("twg status p.hcl", 0) // creates the table
	w.source.add("a")
	h := w.start("run", "p.hcl")
	h.Eventually("the row", func() bool { return w.sinks[0].holds() == "a" })
	return h
}

func awaitSaid(h *rig.Host, text string) {
	h.Eventually(text, func() bool { return strings.Contains(h.Said(), text) })
}

func TestAnIdleHostTellsOfAGateThatWasTruncated(t *testing.T) {
	w := newWorld(t, from(topic, table))
	h := idleHost(w)
	w.sql("truncate raw")
	awaitSaid(h, "ALARM: the sink does not confirm")
	if w.must(h.Cmd.Process.Signal(os.Interrupt)); h.End() != 1 || !strings.Contains(h.Said(), "raw is empty") {
		t.Errorf("it has not failed for the empty table:\n%s", h.Said())
	}
}

func TestAGateThatWasOnlyRewrittenFailsNoStop(t *testing.T) {
	w := newWorld(t, from(topic, table))
	h := idleHost(w)
	w.sql("vacuum full raw")
	if h.Stop(); strings.Contains(h.Said(), "ALARM") {
		t.Error(h.Said())
	}
}

func TestAPruneDoesNotBlameASecondaryForAnEmptyGate(t *testing.T) {
	w := newWorld(t, from(topic, table, lake))
	w.source.add("a")
	w.sh(catchUp, 0)
	w.sql("truncate raw")
	if out := w.sh("twg raw prune --below 1 p.hcl", 3, "raw is empty"); strings.Contains(out, "secondary") {
		t.Error(out)
	}
}

func TestARunningHostTellsOfAResetThatTheGateHasLost(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.source.add("a")
	w.sh(catchUp+" && twg reset --stream orders --yes p.hcl", 0)
	h := w.start("run", "p.hcl")
	h.Eventually("the repeat", func() bool { return w.sinks[0].holds() == "a a" })
	w.sql(`delete from raw where incarnation like '%~1';
		with lost as (delete from streams where incarnation like '%~1' returning id) delete from coverage where stream in (select id from lost)`)
	awaitSaid(h, "ALARM: reading goes on as orders/0")
	h.Stop()
	w.sh("twg reset --stream orders --yes p.hcl && "+catchUp, 0)
	w.want("a a")
}
