package typedtable

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// strays are sampled rows of one stream that a table has although coverage lacks them.
type strays struct {
	positions []int64 // ascending
	authors   []author
	traced    bool
}

// checkStrays refuses to append what the table evidently has.
func (w *Writer) checkStrays(ctx context.Context, rows []row) error {
	t, p := rows[0].target, rows[0].piece
	if t.upsert || !t.tracked || t.rel.rowSecurity || p.retries() {
		return nil
	}
	if found, err := w.repeats(ctx, rows); err != nil || !found {
		return err
	}
	t.strays = nil // it may have been emptied since
	if found, err := w.repeats(ctx, rows); err != nil || !found {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "table %s has rows of %s that the positions in schema %s do not account for, so rows could be written twice. %s %s",
		t.name, p.Stream, w.store.Expand("{schema}"), w.adviseOn(t, p.Stream), w.adviseWaiver(t))
}

func (w *Writer) repeats(ctx context.Context, rows []row) (bool, error) {
	t := rows[0].target
	s, err := w.straysOf(ctx, t, rows[0].piece.Stream)
	switch {
	case err != nil || s == nil:
		return false, err
	case !s.shared():
		return rows[0].record().position() <= s.positions[len(s.positions)-1], nil
	}
	// Another pipeline may take other records, make other rows of them, or sign its rows as trails do.
	return s.twin() != nil && t.index("pipeline") < 0 && slices.ContainsFunc(rows, s.has), nil
}

func (s *strays) has(r row) bool {
	_, found := slices.BinarySearch(s.positions, r.record().position())
	return found
}

func (w *Writer) straysOf(ctx context.Context, t *target, k sdk.Stream) (s *strays, err error) {
	if t.strays == nil {
		if t.strays, err = w.sample(ctx, t); err != nil {
			return nil, fmt.Errorf("sample table %s: %w", t.name, err)
		}
	}
	if s = t.strays[k]; s != nil && !s.traced {
		s.authors, err = w.authors(ctx, t, k, s.positions[0])
		s.traced = err == nil
	}
	return s, err
}

const (
	// pagesSQL spreads some pages from the first to the last; fewer if each is read in many partitions.
	pagesSQL = `select array(select distinct (pages - 1) * i / steps from generate_series(0, steps) i
			where pages > 0 and has_table_privilege($1::oid, 'select') and not exists (select from {targets} where target = $2))
		from (select max(pg_relation_size(relid)) / current_setting('block_size')::integer pages, greatest(32 / count(*), 1) steps from ` + leavesSQL + `) size`
	// straysSQL sees rows and coverage in one snapshot. A page has room for about 120 rows with origins.
	straysSQL = `select c, t, i, p, array_agg(n order by n) from sample where sample is not null
		and (select true from {streams} s join {coverage} on stream = s.id where (target, cluster, topic, incarnation, partition) = ($2, c, t, i, p)
			and lane in ('', 'raw') and from_position <= n and n < next_position limit 1) is null group by 1, 2, 3, 4`
	sampleSQL = `with sample (c, t, i, p, n) as materialized (select _twg_cluster::text collate "default", _twg_topic::text collate "default",
		_twg_incarnation::text collate "default", _twg_partition::integer, _twg_position::bigint from %s
		where ctid = any(array(select (page, item)::text::tid from unnest($1::bigint[]) page, generate_series(1, 128) item))) `
)

func (w *Writer) sample(ctx context.Context, t *target) (map[sdk.Stream]*strays, error) {
	var pages []int64
	found := map[sdk.Stream]*strays{}
	err := w.conn.QueryRow(ctx, w.store.Expand(pagesSQL), t.rel.oid, t.waiver()).Scan(&pages)
	if err == nil && len(pages) > 0 {
		err = w.readStrays(ctx, t, pages, found)
	}
	if err != nil {
		return nil, err
	}
	return found, nil
}

func (w *Writer) readStrays(ctx context.Context, t *target, pages []int64, found map[sdk.Stream]*strays) error {
	b := &pgx.Batch{}
	b.Queue("select set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)")
	b.Queue(fmt.Sprintf(sampleSQL, t.name)+w.store.Expand(straysSQL), pages, w.cfg.Pattern.String()).Query(func(rows pgx.Rows) error {
		var k sdk.Stream
		var positions []int64
		_, err := pgx.ForEachRow(rows, []any{&k.Cluster, &k.Topic, &k.Incarnation, &k.Partition, &positions}, func() error {
			found[k] = &strays{positions: slices.Clone(positions)}
			return nil
		})
		return err
	})
	return w.conn.SendBatch(ctx, b).Close()
}
