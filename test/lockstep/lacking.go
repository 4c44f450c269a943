package lockstep

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// compareLacking wants a stream listed exactly if the lane lacks some of it.
func (p *pair) compareLacking(lane string) {
	lister, ok := p.Store.(sdk.StreamLister)
	if !ok {
		return
	}
	ctx := p.t.Context()
	listed, _, err := lister.ListStreams(ctx, sdk.StreamQuery{Lacking: lane})
	p.must(err)
	raw, err := p.model.Coverage(ctx, sdk.LaneRaw, p.streams)
	p.must(err)
	held, err := p.model.Coverage(ctx, lane, p.streams)
	p.must(err)
	for i, s := range p.streams {
		p.equal("whether lane "+lane+" lacks some of "+s.String(), slices.Contains(listed, s), Lacks(held[i].Set, raw[i].Set))
	}
}

// Lacks reports whether raw holds or has pruned a position that lane does not hold.
func Lacks(lane, raw *coverage.Set) bool {
	once := slices.Clone(raw.Held())
	for _, v := range raw.Voids() {
		if v.Reason == coverage.Pruned {
			once = append(once, v.Interval)
		}
	}
	return slices.ContainsFunc(once, func(i coverage.Interval) bool { return len(lane.Missing(i)) > 0 })
}
