package pipeline

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

// handleGap applies the gap and divergence policies to a position that the source
// cannot read.
func (a *assignments) handleGap(g sdk.Gap) {
	st := a.byRun[g.Run]
	if st == nil {
		return
	}
	cut := g.Cause == sdk.GapDiverged || g.Available < g.Wanted
	switch {
	case a.cfg.SourceCaps.Renames && (g.Cause == sdk.GapBegunAnew || cut && a.cfg.OnDivergence == DivergenceNewIncarnation):
		st.successor = offsetstore.Successor(st.key)
		st.target, st.ended = sdk.NoPosition, false // both described the old content
	case cut && !a.cfg.SourceCaps.Renames:
		a.halt(fmt.Errorf("stream %s cannot be read at position %d: %s; its log differs from what was read, from position %d on at the latest",
			g.Stream, g.Wanted, g.Reason, g.Available))
		return
	case cut:
		a.halt(fmt.Errorf("stream %s cannot be read at position %d: %s; its log differs from what was read, from position %d on at the latest. "+
			`To read its current contents as another stream, set on_divergence = "new_incarnation" in the pipeline`,
			g.Stream, g.Wanted, g.Reason, g.Available))
		return
	case a.cfg.OnGap == GapFail:
		a.halt(fmt.Errorf("stream %s cannot be read at position %d: %s; the next available position is %d. "+
			`Records between them may be lost. To go on without them, set on_gap = "continue" in the pipeline`,
			g.Stream, g.Wanted, g.Reason, g.Available))
		return
	}
	if st.gap == nil {
		a.gapped = append(a.gapped, st)
	}
	st.gap = &g
}

// resumeAfterGaps restarts streams with a gap once their batches are all durable.
func (a *assignments) resumeAfterGaps() {
	a.gapped = slices.DeleteFunc(a.gapped, func(st *stream) bool {
		if st.gap == nil || !a.isCurrent(st) || a.stopping() {
			return true
		}
		s, ok := a.gate.Run(st.run)
		if !ok || s.Frontier != s.Tail || a.source() == nil {
			return !ok
		}
		a.restart(st, false)
		return true
	})
}

// forgetCut is for a run that ends while the sink lacks some of it. Its successor would
// begin at the cut and skip that. The source reports the cut again if it still matters.
func (st *stream) forgetCut() {
	if st.gap != nil && st.gap.Cause != sdk.GapBegunAnew && st.successor != (sdk.Stream{}) {
		st.gap, st.successor = nil, sdk.Stream{}
	}
}
