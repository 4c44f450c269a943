package typedtable

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
)

// End is the position behind the last one that any of a stream's tables has, or 0.
func (w *Writer) End(ctx context.Context, s sdk.Stream) (end int64, err error) {
	for _, c := range w.cfg.Contracts {
		t := w.cfg.newTarget(w.cfg.route(s.Topic, c.Name))
		for table, prefix := range map[string]string{t.name: "_twg_", t.refused: "", t.deleted: ""} {
			next, err := w.endIn(ctx, table, prefix, s)
			if err != nil {
				return 0, fmt.Errorf("scan %s, which must fit into statement_timeout: %w", table, err)
			}
			end = max(end, next)
		}
	}
	return end, nil
}

// endIn is 0 for a table that is missing, or lacks the columns with that prefix.
func (w *Writer) endIn(ctx context.Context, table, prefix string, s sdk.Stream) (end int64, err error) {
	rel, err := describe(ctx, w.conn, table)
	lacks := func(name string) bool { return rel.column(prefix+name) == nil }
	if err != nil || rel == nil || slices.ContainsFunc([]string{"cluster", "topic", "incarnation", "partition", "position"}, lacks) {
		return 0, err
	}
	sql := fmt.Sprintf("select coalesce(max(%[2]sposition) + 1, 0) from %[1]s where (%[2]scluster, %[2]stopic, %[2]sincarnation, %[2]spartition) = ($1, $2, $3, $4)", table, prefix)
	b := rawread.Locked(table)
	b.Queue(sql, s.Cluster, s.Topic, s.Incarnation, s.Partition).QueryRow(func(row pgx.Row) error { return row.Scan(&end) })
	err = w.conn.SendBatch(ctx, b).Close()
	return end, err
}
