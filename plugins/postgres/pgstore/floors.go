package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// queueFloors raises live floors.
func (st *Store) queueFloors(b *pgx.Batch, lane string, floors map[streamID]int64) {
	var ids []streamID
	var to []int64
	for id, f := range floors {
		if f > 0 {
			ids, to = append(ids, id), append(to, f)
		}
	}
	if len(ids) > 0 {
		b.Queue(st.t.expand(`insert into {floors} as f (stream, live_floor, lane) select *, $3 from unnest($1::uuid[], $2::bigint[])
			on conflict (stream, lane) do update set live_floor = excluded.live_floor where f.live_floor < excluded.live_floor`),
			ids, to, lane)
	}
}

// Floors returns the live floors of streams in a lane, and their raw floors.
func (st *Store) Floors(ctx context.Context, conn *pgx.Conn, lane string, streams []sdk.Stream) ([]sdk.Floors, error) {
	found, err := st.find(ctx, conn, distinct(streams), noLock)
	if err != nil {
		return nil, fmt.Errorf("read floors of lane %s: %w", lane, err)
	}
	sql := "select stream, live_floor from " + st.t.floors + " where stream = any($1) and lane = $2"
	live := map[streamID]int64{}
	var id streamID
	var at int64
	err = forEach(ctx, conn, sql, []any{idsOf(found), lane}, []any{&id, &at}, func() error {
		live[id] = at
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read floors of lane %s: %w", lane, err)
	}
	out := make([]sdk.Floors, len(streams))
	for i, k := range streams {
		out[i] = sdk.Floors{Stream: k, Live: live[found[k].id], Raw: found[k].floor}
	}
	return out, nil
}
