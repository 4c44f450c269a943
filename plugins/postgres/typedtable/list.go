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

// Listing reads refused records in pages, each in a transaction of the caller's.
//
// A retry writes to the tables that it lists. If the listing kept its locks, a VACUUM FULL or
// TRUNCATE would wait for it, and it for writes that queue behind that: a deadlock which the
// server cannot see. So only the records' ids are kept, in a cursor that needs no lock.
type Listing struct {
	conn    *pgx.Conn
	tables  []string
	ahead   []listed
	fetched bool // the cursor is at its end
}

type listed struct {
	Table int32
	ID    [16]byte
	Size  int64
}

const (
	pageRecords = 4096
	pageBytes   = 4 << 20
)

// mayIdle lets the reader take its time between pages. Version 13 has no such limit.
const mayIdle = "select set_config(name, '0', false) from pg_settings where name = 'idle_session_timeout'"

// ListRefused chooses the matching records of the tables. Its transaction must commit.
func ListRefused(ctx context.Context, conn *pgx.Conn, tables []string, q sdk.RefusedQuery) (*Listing, error) {
	if len(tables) == 0 {
		return &Listing{fetched: true}, nil
	}
	if _, err := conn.Exec(ctx, mayIdle); err != nil {
		return nil, err
	}
	sql, args := listSQL(tables, q)
	_, err := conn.Exec(ctx, "declare refused no scroll cursor with hold for "+sql, args...)
	return &Listing{conn: conn, tables: tables}, err
}

// More reports whether there may be another page.
func (l *Listing) More() bool { return !l.fetched || len(l.ahead) > 0 }

// Page returns the next records, but for those that have been deleted.
func (l *Listing) Page(ctx context.Context) ([]sdk.RefusedRecord, error) {
	if err := l.fetch(ctx); err != nil {
		return nil, err
	}
	var tables []int32
	var ids [][16]byte
	for size := int64(0); len(l.ahead) > 0 && size < pageBytes; l.ahead = l.ahead[1:] {
		next := l.ahead[0]
		tables, ids, size = append(tables, next.Table), append(ids, next.ID), size+next.Size
	}
	rows, _ := l.conn.Query(ctx, pageSQL(l.tables), tables, ids)
	return pgx.CollectRows(rows, scanRefused)
}

func (l *Listing) fetch(ctx context.Context) (err error) {
	if len(l.ahead) == 0 {
		rows, _ := l.conn.Query(ctx, fmt.Sprintf("fetch %d from refused", pageRecords))
		l.ahead, err = pgx.CollectRows(rows, pgx.RowToStructByPos[listed])
		l.fetched = len(l.ahead) < pageRecords
	}
	return err
}

func scanRefused(row pgx.CollectableRow) (r sdk.RefusedRecord, _ error) {
	var headers pgtype.FlatArray[[]byte]
	s, rec := &r.Stream, &r.Record
	err := row.Scan(&r.ID, &s.Cluster, &s.Topic, &s.Incarnation, &s.Partition, &rec.Position, &rec.TimestampMS, (*uint8)(&rec.TimestampKind),
		&r.RefusedAt, &r.Contract, &r.Version, (*string)(&r.Reason), &r.Rule, &r.Detail, &rec.Key, &headers, &rec.Value)
	for i := 0; i+1 < len(headers); i += 2 {
		rec.Headers = append(rec.Headers, frame.Header{Name: string(headers[i]), Value: headers[i+1]})
	}
	return r, err
}

// pageSQL has a limit to stay a look-up by key.
func pageSQL(tables []string) string {
	each := make([]string, len(tables))
	for i, t := range tables {
		each[i] = fmt.Sprintf("select %s from %s where u.nth_table = %d and _twg_record_id = u.record", refusedColumns, t, i)
	}
	return "select r.* from unnest($1::integer[], $2::uuid[]) with ordinality u (nth_table, record, n), lateral (" + strings.Join(each, " union all ") + " limit 1) r order by u.n"
}

// sizeSQL reads no value that is stored apart, except for headers.
const sizeSQL = `coalesce(octet_length(key), 0)::bigint + coalesce(octet_length(payload), 0) + octet_length(detail) + coalesce(octet_length(array_send(headers)), 0)`

func listSQL(tables []string, q sdk.RefusedQuery) (sql string, args []any) {
	each := make([]string, len(tables))
	for i, t := range tables {
		each[i] = fmt.Sprintf("select %d nth_table, %s from %s", i, refusedColumns, t)
	}
	sql = "select nth_table, _twg_record_id, " + sizeSQL + " from (" + strings.Join(each, " union all ") + ") r where true"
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
