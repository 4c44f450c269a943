package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"
)

const arrivalPoll = 2 * time.Millisecond

// schedule says when each record is due. Latency counts from then, so a producer
// that is held up hides nothing. Each partition's first record only warms up.
type schedule struct {
	start   time.Time
	rate    float64
	records int64
}

func timeArrivals(ctx context.Context, f *feed, d *database, rate float64) (ms []float64, err error) {
	f.sendUpTo(ctx, f.partitions)
	ceilings, err := awaitStreams(ctx, d.conn, f.partitions)
	if err != nil {
		return nil, err
	}
	s := schedule{time.Now(), rate, max(1, int64(rate*latencySpan.Seconds()))}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return s.produce(ctx, f) })
	g.Go(func() (err error) {
		ms, err = s.observe(ctx, d.conn, ceilings)
		return err
	})
	err = g.Wait()
	return ms, err
}

// awaitStreams waits for a row of each of n partitions, and returns the greatest record
// id that each can have.
func awaitStreams(ctx context.Context, conn *pgx.Conn, n int64) (ceilings []string, err error) {
	const query = `select array_agg(rpad(left(_twg_record_id::text, 4), 32, 'f') order by partition) from ` + tableName
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if err = conn.QueryRow(ctx, query).Scan(&ceilings); err == nil && int64(len(ceilings)) == n {
			return ceilings, nil
		}
	}
	return nil, fmt.Errorf("wait for the first rows: %w", cmp.Or(err, ctx.Err()))
}

func (s schedule) produce(ctx context.Context, f *feed) error {
	for ; f.sent < f.partitions+s.records && ctx.Err() == nil; time.Sleep(time.Millisecond) {
		f.sendUpTo(ctx, f.partitions+min(s.records, 1+int64(time.Since(s.start).Seconds()*s.rate)))
	}
	return f.flush(ctx)
}

// newestPositions needs only the table's key, since a stream's ids ascend. With
// an equality on partition, the planner would expect few rows and sort the table.
const newestPositions = `select array_agg((select position from ` + tableName + `
	where _twg_record_id <= top::uuid and (partition < n and partition + 2 > n) order by _twg_record_id desc limit 1) order by n)
	from unnest($1::text[]) with ordinality as streams(top, n)`

func (s schedule) observe(ctx context.Context, conn *pgx.Conn, ceilings []string) (ms []float64, err error) {
	n := int64(len(ceilings))
	seen, newest := make([]int64, n), make([]int64, n)
	for ; int64(len(ms)) < s.records; time.Sleep(arrivalPoll) {
		if err := conn.QueryRow(ctx, newestPositions, ceilings).Scan(&newest); err != nil {
			return nil, fmt.Errorf("look for new rows: %w", err)
		}
		now := time.Since(s.start).Seconds()
		for p := range n {
			for ; seen[p] < newest[p]; seen[p]++ {
				ms = append(ms, 1000*(now-float64(seen[p]*n+p)/s.rate))
			}
		}
	}
	return ms, nil
}
