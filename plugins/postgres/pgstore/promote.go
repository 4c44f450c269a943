package pgstore

import (
	"context"
	"maps"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A table that becomes the gate keeps what it took as a secondary. Otherwise a socket would
// number its records from 0 again, and they would be dropped as repeats.

// queuePromotion enters that in lane raw. The streams' rows must be locked.
func (st *Store) queuePromotion(ctx context.Context, q querier, b *pgx.Batch, found map[sdk.Stream]stream) error {
	taken, err := st.takenAsSecondary(ctx, q, found)
	if err != nil || len(taken) == 0 {
		return err
	}
	raw, err := st.readRaw(ctx, q, found)
	if err != nil {
		return err
	}
	for k, set := range taken {
		st.queueRecord(b, found[k], raw[found[k].id], sdk.CoverageRecord{Stream: k, Held: set.Held()})
	}
	return nil
}

// rawOncePromoted includes it for streams that were never acquired, since a host looks at
// coverage to choose which to acquire.
func (st *Store) rawOncePromoted(ctx context.Context, q querier, lane string, streams []sdk.Stream) (map[sdk.Stream]*sdk.StreamCoverage, error) {
	found, err := st.find(ctx, q, distinct(streams), noLock)
	if err != nil {
		return nil, err
	}
	raw, err := st.laneOf(ctx, q, lane, found)
	maps.DeleteFunc(found, func(_ sdk.Stream, s stream) bool { return !s.epoch.IsZero() })
	if err != nil || len(found) == 0 {
		return raw, err
	}
	taken, err := st.takenAsSecondary(ctx, q, found)
	for k, set := range taken {
		raw[k].Set.Merge(set)
	}
	return raw, err
}

func (st *Store) takenAsSecondary(ctx context.Context, q querier, found map[sdk.Stream]stream) (map[sdk.Stream]*coverage.Set, error) {
	names, taken := namesOf(found), map[sdk.Stream]*coverage.Set{}
	rows, err := st.rows(ctx, q, sdk.LaneOwn, names)
	if err == nil && len(rows) > 0 && !st.table.Typed {
		err = st.trimToRows(ctx, q, names, rows)
	}
	for _, i := range rows {
		if taken[names[i.stream]] == nil {
			taken[names[i.stream]] = &coverage.Set{}
		}
		i.addTo(taken[names[i.stream]])
	}
	return taken, err
}

// trimToRows leaves out what lies before a stream's first row. A secondary may have its own
// retention, and a replay would take the deleted rows for positions without a record.
func (st *Store) trimToRows(ctx context.Context, q querier, names map[streamID]sdk.Stream, rows []interval) error {
	spans, first := make([]sdk.Span, len(rows)), map[streamID]int64{}
	for n, i := range rows {
		spans[n], first[i.stream] = sdk.Span{Stream: names[i.stream], From: i.From, Next: i.Next}, sdk.MaxPosition
	}
	var n, position int64
	sql, args := rawread.FirstRows(st.table.SQL, spans)
	err := forEach(ctx, q, sql, args, []any{&n, &position}, func() error {
		first[rows[n].stream] = min(first[rows[n].stream], position)
		return nil
	})
	for n, i := range rows {
		rows[n].From = min(max(i.From, first[i.stream]), i.Next)
	}
	return err
}
