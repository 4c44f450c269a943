package main

import (
	"database/sql"
	"encoding/json"
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	columns  = `position, _twg_record_id, timestamp_ms, timestamp_kind, key, value, headers`
	ofStream = ` from records where cluster = ? and topic = ? and incarnation = ? and partition = ?`
)

// streamAnd returns the arguments of a statement that names the stream first.
func streamAnd(s sdk.Stream, more ...any) []any {
	return append([]any{s.Cluster, s.Topic, s.Incarnation, s.Partition}, more...)
}

// encodeRow returns the columns of row i. Headers become a JSON list of
// [name, value] in base64, because neither needs to be text.
func encodeRow(b *sdk.Batch, i int) []any {
	f, id, pairs := b.Frame, b.ID(i), [][2][]byte{}
	for h, end := f.Headers(i); h < end; h++ {
		pairs = append(pairs, [2][]byte{[]byte(f.HeaderName(h)), f.HeaderValue(h)})
	}
	headers, _ := json.Marshal(pairs) // bytes cannot fail
	return []any{f.Position(i), id[:], f.TimestampMS(i), f.TimestampKind(i), f.Key(i), f.Value(i), string(headers)}
}

func decodeRow(rows *sql.Rows) (rec frame.Record, id []byte, err error) {
	var key, value sql.Null[[]byte]
	var headers []byte
	if err := rows.Scan(&rec.Position, &id, &rec.TimestampMS, &rec.TimestampKind, &key, &value, &headers); err != nil {
		return rec, nil, err
	}
	var pairs [][2][]byte
	if json.Unmarshal(headers, &pairs) != nil || len(id) != 16 {
		return rec, nil, fmt.Errorf("the id or the headers of position %d are damaged", rec.Position)
	}
	for _, p := range pairs {
		rec.Headers = append(rec.Headers, frame.Header{Name: string(p[0]), Value: p[1]})
	}
	rec.Key, rec.Value = bytesOf(key), bytesOf(value)
	return rec, id, nil
}

// bytesOf keeps empty apart from null: the driver may give nil for both.
func bytesOf(blob sql.Null[[]byte]) []byte {
	if blob.Valid && blob.V == nil {
		return []byte{}
	}
	return blob.V
}
