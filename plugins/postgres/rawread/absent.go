package rawread

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

const (
	firstSQL     = `select s.n - 1, r."position" from ` + eachSpanSQL + `, lateral (` + rowsSQL + ` limit 1) r`
	endSQL       = `select coalesce(max(r."position") + 1, 0) from ` + eachSpanSQL + `, lateral (` + rowsSQL + ` desc limit 1) r`
	countSQL     = `select count(*) from ` + spanRowsSQL
	elsewhereSQL = `select exists (select from ` + eachSpanSQL + ` join %s r on r."_twg_record_id" between s.low and s.high
		where not exists (select from %s raw where raw."_twg_record_id" = r."_twg_record_id"))`
)

// FirstRows is a query for the index and the first position of each span that has a row.
func FirstRows(table string, spans []sdk.Span) (sql string, args []any) {
	return fmt.Sprintf(firstSQL, table), arguments(spans)
}

// End is the position behind a span's last row, or 0.
func End(ctx context.Context, conn *pgx.Conn, table string, span sdk.Span) (end int64, err error) {
	b := Locked(table)
	b.Queue(fmt.Sprintf(endSQL, table), arguments([]sdk.Span{span})...).QueryRow(func(row pgx.Row) error { return row.Scan(&end) })
	err = conn.SendBatch(ctx, b).Close()
	return end, err
}

// Dense reports whether the table has a row for every position of the spans.
func Dense(ctx context.Context, conn *pgx.Conn, table string, spans []sdk.Span) (bool, error) {
	var rows, positions int64
	for _, s := range spans {
		positions += s.Next - s.From
	}
	err := conn.QueryRow(ctx, fmt.Sprintf(countSQL, table), arguments(spans)...).Scan(&rows)
	return rows == positions, err
}

// Elsewhere reports whether other has rows of the spans that the table lacks. It goes by ids
// alone, since other may have lost columns.
func Elsewhere(ctx context.Context, conn *pgx.Conn, table, other string, spans []sdk.Span) (found bool, err error) {
	err = conn.QueryRow(ctx, fmt.Sprintf(elsewhereSQL, other, table), arguments(spans)...).Scan(&found)
	return found, err
}
