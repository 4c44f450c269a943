package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// The subqueries have "offset 0" or a limit, so that they stay look-ups by key whatever
// the statistics say.
const (
	inUse = `(s.epoch > 0 or exists (select from {coverage} c where c.stream = s.id offset 0))`
	// lackedBy finds an interval of raw that lies within no single interval of a lane.
	// Raw's intervals include what was pruned.
	lackedBy = `exists (select from {coverage} r where r.stream = s.id and r.lane = 'raw' and r.reason in ('', 'pruned')
		and r.next_position > coalesce((select c.next_position from {coverage} c where c.stream = s.id and c.lane = @lane
			and c.reason = '' and c.from_position <= r.from_position order by c.from_position desc limit 1), 0) offset 0)`
	afterStream = ` and (s.cluster, s.topic, s.incarnation, s.partition) > (@cluster, @topic, @incarnation, @partition)`
)

// Streams returns the streams that have an epoch, or coverage in any lane, without those
// that q does not need.
func (st *Store) Streams(ctx context.Context, conn *pgx.Conn, q sdk.StreamQuery) (out []sdk.Stream, _ error) {
	b := keyedBatch()
	b.Queue("select set_config('enable_sort', 'off', true)") // a sort would read all later pages too
	b.Queue(st.streamsQuery(q)).Query(func(rows pgx.Rows) (err error) {
		out, err = pgx.CollectRows(rows, pgx.RowToStructByPos[sdk.Stream])
		return err
	})
	if err := conn.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("list streams: %w", err)
	}
	return out, nil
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
