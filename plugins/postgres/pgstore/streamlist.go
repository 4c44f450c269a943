package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

const (
	// inUse has "offset 0" to stay a look-up by key, whatever the statistics say.
	inUse = `(s.epoch > 0 or exists (select from {coverage} c where c.stream = s.id offset 0))`
	// lackedBy finds an interval of raw that lies within no single interval of a lane.
	// Raw's intervals include what was pruned.
	lackedBy = `exists (select from {coverage} r where r.stream = s.id and r.lane = 'raw' and r.reason in ('', 'pruned')
		and not exists (select from {coverage} c where c.stream = r.stream and c.lane = @lane and c.reason = ''
			and c.from_position <= r.from_position and c.next_position >= r.next_position))`
	afterStream = ` and (s.cluster, s.topic, s.incarnation, s.partition) > (@cluster, @topic, @incarnation, @partition)`
)

// Streams returns the streams that have an epoch, or coverage in any lane, without those
// that q does not need.
func (st *Store) Streams(ctx context.Context, conn *pgx.Conn, q sdk.StreamQuery) (out []sdk.Stream, _ error) {
	b := listingBatch(q)
	b.Queue(st.streamsQuery(q)).Query(func(rows pgx.Rows) (err error) {
		out, err = pgx.CollectRows(rows, pgx.RowToStructByPos[sdk.Stream])
		return err
	})
	if err := conn.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("list streams: %w", err)
	}
	return out, nil
}

// listingBatch sets the planner up. A page must not be sorted, which would read all later
// ones too. lackedBy visits every stream, for which hash joins are several times faster
// than keys. It is planned for each call, and never loops over a list believed to be short.
func listingBatch(q sdk.StreamQuery) *pgx.Batch {
	if q.Lacking == "" {
		b := keyedBatch()
		b.Queue("select set_config('enable_sort', 'off', true)")
		return b
	}
	b := &pgx.Batch{}
	b.Queue(`select set_config('plan_cache_mode', 'force_custom_plan', true), set_config('enable_material', 'off', true),
		set_config('jit', 'off', true), set_config('max_parallel_workers_per_gather', '0', true)`)
	return b
}

func (st *Store) streamsQuery(q sdk.StreamQuery) (string, pgx.NamedArgs) {
	where, args := inUse, pgx.NamedArgs{"target": st.target, "lane": q.Lacking, "limit": q.Limit}
	if q.Lacking != "" {
		where = lackedBy
	}
	if s := q.After; s != nil {
		where += afterStream
		args["cluster"], args["topic"], args["incarnation"], args["partition"] = s.Cluster, s.Topic, s.Incarnation, s.Partition
	}
	return st.t.expand(`select s.cluster, s.topic, s.incarnation, s.partition from {streams} s
		where s.target = @target and ` + where + ` order by 1, 2, 3, 4 limit nullif(@limit, 0)`), args
}
