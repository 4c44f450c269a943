package lockstep

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// record looks at the windows only now and then, since a store might tidy them
// up while it lists them.
func (p *pair) record() {
	lane := p.lane()
	p.recordThese(lane, several(p, "records", 1, p.laneRecord)...)
	p.compareCoverage(lane)
	if p.sometimes("look") {
		p.compareFloors(lane)
		p.compareWindows(lane)
	}
}

func (p *pair) laneRecord() sdk.CoverageRecord {
	r := sdk.CoverageRecord{Stream: p.stream(), Lost: p.intervals("lost"), Held: p.intervals("held"), LiveFloor: p.number("floor", 0, positions)}
	if p.sometimes("set aside") {
		r.SetAside = p.intervals("aside")
	}
	if p.sometimes("with voids") {
		r.Void = several(p, "voids", 0, p.void)
	}
	if p.sometimes("with an epoch") {
		r.Epoch = p.epoch(r.Stream)
	}
	return r
}

func (p *pair) recordThese(lane string, records ...sdk.CoverageRecord) {
	p.same("record", func(s sdk.RecoveryStore) (any, error) { return nil, s.Record(p.t.Context(), lane, records) })
}

func (p *pair) plan() { p.planThese(p.lane(), several(p, "windows", 1, p.window)...) }

func (p *pair) window() sdk.RecoveryWindow {
	i := p.interval()
	w := sdk.RecoveryWindow{Window: sdk.Window{Stream: p.stream(), From: i.From, Next: i.Next}, RetrySetAside: p.sometimes("retry")}
	if p.sometimes("unrecoverable") {
		w.State = sdk.WindowUnrecoverable
	}
	return w
}

func (p *pair) planThese(lane string, windows ...sdk.RecoveryWindow) {
	p.sameWindows("plan", func(s sdk.RecoveryStore) ([]sdk.RecoveryWindow, error) {
		return s.PlanWindows(p.t.Context(), lane, windows)
	})
}

func (p *pair) claim() { p.claimThis(sdk.WindowClaim{Lane: p.lane()}) }

func (p *pair) claimWatched() {
	w := p.pastClaim()
	p.claimThis(sdk.WindowClaim{Lane: w.Lane, ID: w.ID, LeaseVersion: w.LeaseVersion + uint64(p.number("later", 0, 1))})
}

func (p *pair) claimThis(c sdk.WindowClaim) {
	c.Holder, c.TTL = mostlyFirst(p, "holder", []string{"one", "two", "not UTF-8 \xff"}), p.ttl()
	claimed := p.sameWindows("claim", func(s sdk.RecoveryStore) ([]sdk.RecoveryWindow, error) {
		c := c
		c.ID = p.idAt(s, c.ID)
		w, err := s.ClaimWindow(p.t.Context(), c)
		if w == nil {
			return nil, err
		}
		return []sdk.RecoveryWindow{*w}, err
	})
	p.seen = append(claimed, p.seen...)
}

// pastClaim may be over by now, or may never have been made.
func (p *pair) pastClaim() sdk.RecoveryWindow {
	w := mostlyFirst(p, "claim", append(slices.Clone(p.seen), sdk.RecoveryWindow{Lane: p.lanes[0]}))
	if p.sometimes("another fence") {
		w.Fence ^= 1
	}
	return w
}

func (p *pair) renew() {
	w, ttl := p.pastClaim(), p.ttl()
	p.same("renew", func(s sdk.RecoveryStore) (any, error) {
		return s.RenewWindow(p.t.Context(), p.idAt(s, w.ID), w.Fence, ttl)
	})
}

func (p *pair) complete() {
	w, done, lost := p.pastClaim(), p.intervals("done"), p.intervals("unrecoverable")
	p.same("complete", func(s sdk.RecoveryStore) (any, error) {
		return nil, s.CompleteWindow(p.t.Context(), sdk.WindowCompletion{ID: p.idAt(s, w.ID), Fence: w.Fence, Done: done, Unrecoverable: lost})
	})
	p.compareWindows(w.Lane)
}

func (p *pair) work() {
	p.claim()
	p.complete()
}

// misuse makes a call that no store may accept.
func (p *pair) misuse() {
	s, some := p.streams[0], []coverage.Interval{{Next: 1}}
	calls := []func(){
		func() { p.recordThese(sdk.LaneRaw, sdk.CoverageRecord{Stream: s, Epoch: p.epoch(s), SetAside: some}) },
		func() {
			p.recordThese(sdk.LaneRaw, sdk.CoverageRecord{Stream: s, Epoch: p.epoch(s), Void: []coverage.Void{{Interval: some[0], Reason: coverage.Pruned}}})
		},
		func() { p.recordThese(sdk.LaneRaw, sdk.CoverageRecord{Stream: s, Held: some}) },
		func() { p.recordThese(sdk.LaneOwn, sdk.CoverageRecord{Stream: s, Held: some}) },
		func() {
			p.recordThese(p.lane(), sdk.CoverageRecord{Stream: s, Held: []coverage.Interval{{From: -1, Next: 1}}})
		},
		func() { p.recordThese(p.lane(), sdk.CoverageRecord{Stream: s, LiveFloor: sdk.MaxPosition + 1}) },
		func() { p.planThese(sdk.LaneRaw, p.window()) },
		func() { p.planThese(sdk.LaneOwn, p.window()) },
		func() { p.planThese(p.lane(), p.window(), sdk.RecoveryWindow{Window: sdk.Window{Stream: s}}) },
	}
	calls[p.number("misuse", 0, int64(len(calls)-1))]()
}
