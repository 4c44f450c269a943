package main

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/host/plugins"
	"github.com/twg-io/twg/sdk"
)

var noon = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

type waitingPlugin plugins.Wait

func (p waitingPlugin) Status() plugins.Status {
	return plugins.Status{Waits: []plugins.Wait{plugins.Wait(p)}}
}

func TestWaitsOfPluginsAndHostAreJoined(t *testing.T) {
	const vague, locked = "sink db waits: not confirmed", "waits: locked by psql (until 12:00:20, in 20s)"
	for name, c := range map[string]struct {
		part         string
		age, durable time.Duration
		want         string
		blocks       bool
	}{
		"too short to show":  {"sink db", time.Second, time.Hour, vague, false},
		"the better reason":  {"sink db", 5 * time.Second, time.Hour, "sink db " + locked, false},
		"holding records up": {"sink db", time.Minute, time.Hour, "sink db " + locked, true},
		"while others move":  {"sink db", time.Minute, time.Second, "sink db " + locked, false},
		"of a secondary":     {"sink copy", time.Minute, time.Hour, "sink copy " + locked + "; " + vague, false},
		"of the source":      {"source", time.Minute, time.Hour, "source " + locked + "; " + vague, false},
	} {
		plugin := waitingPlugin{sdk.Wait{Reason: "locked\n  by\x1b psql", Until: noon.Add(20 * time.Second)}, noon.Add(-c.age)}
		r := runWith(config.RoleBoth, pluginProcess{c.part, plugin})
		waits := r.waits(&pipeline.Status{LastDurable: noon.Add(-c.durable), Observed: pipeline.Observed{Batches: 1},
			Waits: []pipeline.Wait{{Part: pipeline.PartSink, Reason: "not confirmed", Since: noon.Add(-time.Hour), Until: noon, Vague: true}},
		}, &config.Secrets{}, noon)
		if got := withWaits("p", "p: 0 records", waits, noon, false); got != "p: 0 records; "+c.want || waits[0].Blocks != c.blocks {
			t.Errorf("%s: %s (blocks: %t)", name, got, waits[0].Blocks)
		}
		if got := withWaits("p", "p: 0 records", waits, noon, true); got != "p: "+c.want+"; 0 records" {
			t.Errorf("%s, on a terminal: %s", name, got)
		}
	}
}

func runWith(role config.Role, p pluginProcess) *pipelineRun {
	checked := &checkedPipeline{Pipeline: &config.Pipeline{Role: role}, sinks: []checkedSink{{Sink: &config.Sink{Name: "db"}}}}
	return &pipelineRun{checkedPipeline: checked, processes: []pluginProcess{p}}
}

func TestAWaitBlocksAHostThatOnlyRebuilds(t *testing.T) {
	for _, c := range []struct {
		role    config.Role
		part    string
		missing int64
		blocks  bool
	}{
		{config.RoleRecovery, "recovery copy", 1, true},
		{config.RoleRecovery, "sink db", 1, true},
		{config.RoleRecovery, "recovery copy", 0, false},
		{config.RoleBoth, "recovery copy", 1, false},
	} {
		r := runWith(c.role, pluginProcess{c.part, waitingPlugin{sdk.Wait{Reason: "locked"}, noon.Add(-time.Minute)}})
		s := pipeline.Status{Secondaries: []pipeline.SecondaryStatus{{Name: "copy"}}}
		s.Secondaries[0].Backlog.Positions = c.missing
		if r.waits(&s, &config.Secrets{}, noon)[0].Blocks != c.blocks {
			t.Errorf("want %+v", c)
		}
	}
}

func TestAWaitIsLoggedSparingly(t *testing.T) {
	var out strings.Builder
	l := waitLog{log: slog.New(slog.NewTextHandler(&out, nil))}
	for _, step := range []struct {
		at           time.Duration
		reason, want string
	}{
		{0, "lock", "msg=waiting part=source reason=lock\n"},
		{time.Second, "lease", ""},
		{time.Minute, "lock", ""},
		{2 * time.Minute, "lease", "msg=waiting part=source reason=lease\n"},
		{8 * time.Minute, "lease", "msg=waiting part=source reason=lease\n"},
		{9 * time.Minute, "", "msg=\"no longer waiting\" part=source after=9m0s\n"},
		{10 * time.Minute, "", ""},
	} {
		out.Reset()
		waits := []wait{{Wait: view.Wait{Part: "sink", Reason: "file"}, routine: true}, {Wait: view.Wait{Part: "source", Reason: step.reason, Since: noon}}}
		l.see(slices.DeleteFunc(waits, func(w wait) bool { return w.Reason == "" }), noon.Add(step.at))
		if _, got, _ := strings.Cut(out.String(), "level=INFO "); got != step.want {
			t.Errorf("after %s: %q, want %q", step.at, got, step.want)
		}
	}
}
