package zerobustest

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"strings"
)

// RawRow is a row of a table that holds whole records.
type RawRow struct {
	ID                          [16]byte
	Cluster, Topic, Incarnation string
	Partition                   int32
	Position, TimestampMS       int64
	Key, Value                  []byte // nil is NULL
	Headers                     []RawHeader
}

// RawHeader is a header of a RawRow.
type RawHeader struct{ Name, Value []byte }

// Raw reads the raw columns. One that is missing or malformed stays zero.
func (r Row) Raw() RawRow {
	out := RawRow{Cluster: r.text("cluster"), Topic: r.text("topic"), Incarnation: r.text("incarnation"), Partition: int32(r.number("partition")),
		Position: r.number("position"), TimestampMS: r.number("timestamp_ms"), Key: r.binary("key"), Value: r.binary("value")}
	id, _ := hex.DecodeString(strings.ReplaceAll(r.text("_twg_record_id"), "-", ""))
	copy(out.ID[:], id)
	headers, _ := r["headers"].([]any)
	for _, item := range headers {
		h, _ := item.(object)
		out.Headers = append(out.Headers, RawHeader{Row(h).binary("name"), Row(h).binary("value")})
	}
	return out
}

func (r Row) text(column string) string {
	s, _ := r[column].(string)
	return s
}

func (r Row) number(column string) int64 {
	text, _ := r[column].(json.Number)
	n, _ := text.Int64()
	return n
}

func (r Row) binary(column string) []byte {
	if r[column] == nil {
		return nil
	}
	b, _ := base64.StdEncoding.DecodeString(r.text(column))
	return b
}
