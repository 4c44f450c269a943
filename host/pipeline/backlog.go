package pipeline

import (
	"time"

	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
)

const (
	// enoughQueued keeps the sink busy, with what it holds itself, until the source has
	// answered a grant.
	enoughQueued = 4 << 20
	// stalledAfter is how long a sink may take no batch and still count as merely slow.
	stalledAfter = 10 * time.Second
)

// hasBacklog reports whether the source should wait although the budget has room. Reading
// further ahead of a slow sink would only delay fresh records, rebalances and stops.
//
// The budget is the only bound if the sink has stalled, or if the source cannot keep its records.
func (o *outbound) hasBacklog() bool {
	if !flow.Guarded || !o.isOpen() || o.cfg.SourceCaps.Origin != sdk.OriginReplayable {
		return false
	}
	patience := stalledAfter
	if o.cfg.SinkCaps.HoldsUntilClose { // it may wait for the Flush that a filling budget brings
		patience = blockedAfter
	}
	return o.ses.worksOff(enoughQueued, patience)
}
