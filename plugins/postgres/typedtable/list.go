package typedtable

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// ListRefused calls f for the matching records of tables of refused records.
func ListRefused(ctx context.Context, conn *pgx.Conn, tables []string, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	if len(tables) == 0 {
		return nil
	}
	sql, args := listSQL(tables, q)
	rows, err := conn.Query(ctx, sql, args...)
	if err != nil {
		return err
	}
	var r sdk.RefusedRecord
	var headers pgtype.FlatArray[[]byte]
	s, rec := &r.Stream, &r.Record
	_, err = pgx.ForEachRow(rows, []any{&r.ID, &s.Cluster, &s.Topic, &s.Incarnation, &s.Partition, &rec.Position, &rec.TimestampMS, (*uint8)(&rec.TimestampKind),
		&r.RefusedAt, &r.Contract, &r.Version, (*string)(&r.Reason), &r.Rule, &r.Detail, &rec.Key, &headers, &rec.Value}, func() error {
		rec.Headers = nil
		for i := 0; i+1 < len(headers); i += 2 {
			rec.Headers = append(rec.Headers, frame.Header{Name: string(headers[i]), Value: headers[i+1]})
		}
		return f(&r)
	})
	return err
}

func listSQL(tables []string, q sdk.RefusedQuery) (sql string, args []any) {
	const from = "select " + refusedColumns + " from "
	sql = "select * from (" + from + strings.Join(tables, " union all "+from) + ") r where true"
	match := func(given bool, test string, value any) {
		if given {
			args = append(args, value)
			sql += fmt.Sprintf(" and %s $%d", test, len(args))
		}
	}
	match(q.ID != [16]byte{}, "_twg_record_id =", q.ID)
	match(q.Contract != "", "contract =", q.Contract)
	match(q.Topic != "", "topic =", q.Topic)
	match(q.Reason != "", "reason =", string(q.Reason))
	match(q.Rule != "", "rule =", q.Rule)
	match(!q.Since.IsZero(), "refused_at >=", q.Since)
	return sql + " order by topic, cluster, incarnation, partition, position", args
}
