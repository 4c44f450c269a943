package pipeline

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

// gap takes the source's word that a position cannot be read.
func (p *Pipeline) gap(g sdk.Gap) {
	st := p.byRun[g.Run]
	if st == nil {
		return
	}
	cut := g.Cause == sdk.GapDiverged || g.Available < g.Wanted
	switch {
	case g.Cause == sdk.GapBegunAnew && p.cfg.SourceCaps.Renames:
		st.cutAs = offsetstore.Successor(st.key)
		st.target, st.ended = sdk.NoPosition, false // they were the old content's
	case cut && !p.cfg.SourceCaps.Renames:
		p.halt(fmt.Errorf("stream %s cannot be read at position %d: %s; its log differs from what was read, from position %d on at the latest",
			g.Stream, g.Wanted, g.Reason, g.Available))
		return
	case cut && p.cfg.OnDivergence == DivergenceNewIncarnation:
		st.cutAs = offsetstore.Successor(st.key)
	case cut:
		p.halt(fmt.Errorf("stream %s cannot be read at position %d: %s; its log differs from what was read, from position %d on at the latest. "+
			`To read what stands there now as another stream, set on_divergence = "new_incarnation" in the pipeline`,
			g.Stream, g.Wanted, g.Reason, g.Available))
		return
	case p.cfg.OnGap == GapFail:
		p.halt(fmt.Errorf("stream %s cannot be read at position %d: %s; the next available position is %d. "+
			`Records between them may be lost. To go on without them, set on_gap = "continue" in the pipeline`,
			g.Stream, g.Wanted, g.Reason, g.Available))
		return
	}
	if st.gap == nil {
		p.gapped = append(p.gapped, st)
	}
	st.gap = &g
}

// resumeAfterGaps starts streams with a gap again, once what is in flight of
// them is settled.
func (p *Pipeline) resumeAfterGaps() {
	p.gapped = slices.DeleteFunc(p.gapped, func(st *stream) bool {
		if st.gap == nil || !p.live(st) || p.stopping != nil {
			return true
		}
		s, ok := p.gate.Run(st.run)
		if !ok || s.Frontier != s.Tail || p.src == nil {
			return !ok
		}
		p.startAgain(st, false)
		return true
	})
}
