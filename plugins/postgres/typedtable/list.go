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

// A retry writes to the tables that it lists. If the listing kept its locks, a VACUUM FULL or
// TRUNCATE would wait for it, and it for writes that queue behind that: a deadlock which the
// server cannot see. So the server sets the records aside in a cursor that outlives its transaction.

// HoldRefused sets the matching records of the tables aside, once its transaction commits.
func HoldRefused(ctx context.Context, conn *pgx.Conn, tables []string, q sdk.RefusedQuery) error {
	sql, args := listSQL(tables, q)
	_, err := conn.Exec(ctx, "declare refused no scroll cursor with hold for "+sql, args...)
	return err
}

// fetchRows is how many records the server copies out of the cursor at a time.
const fetchRows = 4096

// ListHeld calls f for the records that HoldRefused has set aside.
func ListHeld(ctx context.Context, conn *pgx.Conn, f func(*sdk.RefusedRecord) error) error {
	for {
		if n, err := fetchHeld(ctx, conn, f); err != nil || n < fetchRows {
			return err
		}
	}
}

func fetchHeld(ctx context.Context, conn *pgx.Conn, f func(*sdk.RefusedRecord) error) (int64, error) {
	rows, err := conn.Query(ctx, fmt.Sprintf("fetch %d from refused", fetchRows))
	if err != nil {
		return 0, err
	}
	var r sdk.RefusedRecord
	var headers pgtype.FlatArray[[]byte]
	s, rec := &r.Stream, &r.Record
	tag, err := pgx.ForEachRow(rows, []any{&r.ID, &s.Cluster, &s.Topic, &s.Incarnation, &s.Partition, &rec.Position, &rec.TimestampMS, (*uint8)(&rec.TimestampKind),
		&r.RefusedAt, &r.Contract, &r.Version, (*string)(&r.Reason), &r.Rule, &r.Detail, &rec.Key, &headers, &rec.Value}, func() error {
		rec.Headers = nil
		for i := 0; i+1 < len(headers); i += 2 {
			rec.Headers = append(rec.Headers, frame.Header{Name: string(headers[i]), Value: headers[i+1]})
		}
		return f(&r)
	})
	return tag.RowsAffected(), err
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
