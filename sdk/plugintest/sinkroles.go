package plugintest

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// roleCases are the clauses of what a session is for.
var roleCases = []testCase[*sinkRig]{
	{"no-role", "Where the host states no role, a span with an epoch gates and a span without one does not.", nil, sinkNoRole},
	{"answer-time", "The setting that answer_time names is one of the sink's, and is no secret.", namesSlowSetting, sinkAnswerTime},
}

func namesSlowSetting(c sdk.Capabilities) bool { return c.AnswerTime.Setting != "" }

func sinkNoRole(r *sinkRig) {
	r.role = sdk.RoleUnstated
	s := r.open()
	gating, secondary := r.full(streamA, 0, 10), r.batchUnder(sdk.Epoch{}, streamB, 0, 10)
	s.deliver(gating, secondary)
	s.close()
	r.holds(false, gating, secondary)
	if r.caps.Fencing {
		r.wantLane(sdk.LaneRaw, streamA, "held [{0 10}] void [] aside []")
	}
	if r.caps.OwnCoverage {
		r.wantInventory(streamB, "[{0 10}]")
	}
}

func sinkAnswerTime(r *sinkRig) {
	r.start()
	name := r.caps.AnswerTime.Setting
	if !slices.ContainsFunc(r.proc.Describe().Schema, func(a sdk.Attribute) bool { return a.Name == name && !a.Sensitive }) {
		failf("answer_time names %q, which is no setting, or a sensitive one", name)
	}
}

// wantInventory asks what the sink holds, and asks again as an older host would.
func (r *sinkRig) wantInventory(s sdk.Stream, want string) {
	ctx, cancel := soon()
	defer cancel()
	got, err := r.sink.(sdk.Inventory).Held(ctx, []sdk.Stream{s})
	must(err, "ask what the sink holds")
	if len(got) != 1 || got[0].Stream != s || got[0].Set == nil {
		failf("asked what it holds of %s, the sink says %+v", s, got)
	}
	if held := fmt.Sprint(got[0].Set.Held()); held != want {
		failf("the sink says that it holds %s of %s, want %s", held, s, want)
	}
	if r.caps.OffsetStore {
		r.wantLane(sdk.LaneOwn, s, "held "+want+" void [] aside []")
	}
}
