package sink

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// lastRows answers for sdk.LaneRows.
func (s *Sink) lastRows(ctx context.Context, streams []sdk.Stream) (out []sdk.StreamCoverage, err error) {
	err = s.with(ctx, func(o *opened) (err error) {
		out, err = o.store.Coverage(ctx, o.conn, sdk.LaneRaw, streams)
		for i := 0; err == nil && i < len(out); i++ {
			out[i].Set, err = o.lastRow(ctx, out[i].Stream, out[i].Set)
		}
		return err
	})
	return out, err
}

// lastRow scans typed tables, which have no index for it, only if nothing is covered.
func (o *opened) lastRow(ctx context.Context, s sdk.Stream, covered *coverage.Set) (_ *coverage.Set, err error) {
	var end int64
	if o.typed == nil {
		end, err = rawread.End(ctx, o.conn, o.table.SQL(), sdk.Span{Stream: s, From: covered.FirstHole(), Next: sdk.MaxPosition})
	} else if covered.End() == 0 {
		end, err = o.typed.End(ctx, s)
	}
	if err != nil {
		return nil, fmt.Errorf("find the last row of %s: %w", s, err)
	}
	last := &coverage.Set{}
	last.AddHeld(coverage.Interval{From: max(end-1, 0), Next: end})
	return last, nil
}
