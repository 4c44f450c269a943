package rawread

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// ByKey makes the transaction's queries walk along the key, however little the server
// knows of the table, so that rows flow at once. Its estimates are no reason to compile
// a query or to start workers either.
const ByKey = "set local enable_sort = off; set local enable_bitmapscan = off; set local enable_seqscan = off; " +
	"set local jit = off; set local max_parallel_workers_per_gather = 0"

// spansSQL has each row's span before its columns. Ordering the whole by id too would
// make the server sort what the key has in order already.
const spansSQL = `select s.n - 1, r.* from ` + spanRowsSQL + ` order by s.n`

const spanRowsSQL = eachSpanSQL + `, lateral (` + rowsSQL + `) r`

const eachSpanSQL = `unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::text[], $6::integer[]) with ordinality s (low, high, c, t, i, p, n)`

const rowsSQL = `select ` + columns + ` from %s raw where "_twg_record_id" between s.low and s.high
		and ("cluster", "topic", "incarnation", "partition") = (s.c, s.t, s.i, s.p) order by "_twg_record_id"`

// query visits the rows of spans as they arrive.
func query(ctx context.Context, conn *pgx.Conn, table string, spans []sdk.Span, visit func(span int, cols [][]byte) error) error {
	ctx, cancel := context.WithCancel(ctx)
	rows, _ := conn.Query(ctx, fmt.Sprintf(spansSQL, table), append([]any{pgx.QueryResultFormats{pgx.BinaryFormatCode}}, arguments(spans)...)...)
	defer rows.Close()
	defer cancel() // or Close would read all that an error has left
	for rows.Next() {
		cols := rows.RawValues()
		if err := visit(int(be.Uint64(cols[0])), cols[1:]); err != nil {
			return err
		}
	}
	return rows.Err()
}

func arguments(spans []sdk.Span) []any {
	var low, high [][16]byte
	var cluster, topic, incarnation []string
	var partition []int32
	for _, span := range spans {
		s, prefix := span.Stream, Prefix(span.Stream)
		low, high = append(low, First(prefix, span.From)), append(high, Last(prefix, span.Next-1))
		cluster, topic = append(cluster, s.Cluster), append(topic, s.Topic)
		incarnation, partition = append(incarnation, s.Incarnation), append(partition, s.Partition)
	}
	return []any{low, high, cluster, topic, incarnation, partition}
}
