package pgstore

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A table that becomes the gate keeps what it took as a secondary. Otherwise a socket would
// number its records from 0 again, and they would be dropped as repeats.

// queuePromotion moves that to lane raw. The streams' rows must be locked.
func (st *Store) queuePromotion(ctx context.Context, q querier, b *pgx.Batch, found map[sdk.Stream]stream) error {
	taken, rows, err := st.takenAsSecondary(ctx, q, found)
	if err != nil || len(rows) == 0 {
		return err
	}
	raw, err := st.readRaw(ctx, q, found)
	if err != nil {
		return err
	}
	for k, set := range taken {
		s := found[k]
		if set.End() > raw[s.id].FirstHole() { // older cursors do not speak for those rows
			b.Queue("delete from "+st.t.cursors+" where stream = $1", s.id)
		}
		st.queueRecord(b, s, raw[s.id], sdk.CoverageRecord{Stream: k, Held: set.Held()})
	}
	for _, i := range rows {
		b.Queue(st.t.expand(forgetPromoted), i.stream, i.From, i.Next)
	}
	return nil
}

// forgetPromoted leaves an interval that a session is extending for the next time.
const forgetPromoted = `delete from {coverage} where (tableoid, ctid) = (select tableoid, ctid from {coverage}
	where stream = $1 and lane = '' and reason = '' and from_position = $2 and next_position = $3 for update skip locked)`

// rawOncePromoted includes it for streams that were never acquired, since a host looks at
// coverage to choose which to acquire.
func (st *Store) rawOncePromoted(ctx context.Context, q querier, lane string, streams []sdk.Stream) (map[sdk.Stream]*sdk.StreamCoverage, error) {
	found, err := st.find(ctx, q, distinct(streams), noLock)
	if err != nil {
		return nil, err
	}
	fresh := maps.Clone(found)
	maps.DeleteFunc(fresh, func(_ sdk.Stream, s stream) bool { return !s.epoch.IsZero() })
	taken, _, err := st.takenAsSecondary(ctx, q, fresh) // first, since another host may be moving it
	if err != nil {
		return nil, err
	}
	raw, err := st.laneOf(ctx, q, lane, found)
	for k, c := range raw {
		if taken[k] != nil {
			c.Set.Merge(taken[k])
		}
	}
	return raw, err
}

func (st *Store) takenAsSecondary(ctx context.Context, q querier, found map[sdk.Stream]stream) (_ map[sdk.Stream]*coverage.Set, stored []interval, err error) {
	if len(found) == 0 {
		return nil, nil, nil
	}
	names, taken := namesOf(found), map[sdk.Stream]*coverage.Set{}
	stored, err = st.rows(ctx, q, sdk.LaneOwn, names)
	rows := slices.Clone(stored)
	if err == nil && len(rows) > 0 && !st.table.Typed {
		err = st.trimToRows(ctx, q, names, rows)
	}
	for _, i := range rows {
		if taken[names[i.stream]] == nil {
			taken[names[i.stream]] = &coverage.Set{}
		}
		i.addTo(taken[names[i.stream]])
	}
	return taken, stored, err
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
	b := keyedBatch()
	rawread.QueueLock(b, st.table.SQL)
	err := forEachAfter(ctx, q, b, sql, args, []any{&n, &position}, func() error {
		first[rows[n].stream] = min(first[rows[n].stream], position)
		return nil
	})
	for n, i := range rows {
		rows[n].From = min(max(i.From, first[i.stream]), i.Next)
	}
	return err
}
