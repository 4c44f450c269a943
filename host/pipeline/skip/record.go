package skip

import (
	"encoding/json"
	"unicode/utf8"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

const format = 1

// Record is a skipped record as its file has it.
type Record struct {
	Format      int    `json:"twg_skipped_record"`
	Pipeline    string `json:"pipeline"`
	Cluster     text   `json:"cluster"`
	Topic       text   `json:"topic"`
	Incarnation text   `json:"incarnation"`
	Partition   int32  `json:"partition"`
	// The record takes the positions [Position, Next): in a file they are bytes.
	Position      int64               `json:"position"`
	Next          int64               `json:"next"`
	TimestampMS   int64               `json:"timestamp_ms"`
	TimestampKind frame.TimestampKind `json:"timestamp_kind"`
	Key           *text               `json:"key"`
	Value         *text               `json:"value"`
	Headers       []header            `json:"headers"`

	// cursor is the source's token for Next, if it gave one. It is not in the file.
	cursor []byte
}

type header struct {
	Name  text  `json:"name"`
	Value *text `json:"value"`
}

// newRecord copies row.
func newRecord(pipeline string, s sdk.Stream, row *frame.Record, next int64) *Record {
	r := &Record{
		Format: format, Pipeline: pipeline, Cluster: text(s.Cluster), Topic: text(s.Topic), Incarnation: text(s.Incarnation), Partition: s.Partition,
		Position: row.Position, Next: next, TimestampMS: row.TimestampMS, TimestampKind: row.TimestampKind,
		Key: textOf(row.Key), Value: textOf(row.Value), Headers: []header{},
	}
	for _, h := range row.Headers {
		r.Headers = append(r.Headers, header{text(h.Name), textOf(h.Value)})
	}
	return r
}

// Stream is the record's stream, as the sink names it.
func (r *Record) Stream() sdk.Stream {
	return sdk.Stream{Cluster: string(r.Cluster), Topic: string(r.Topic), Incarnation: string(r.Incarnation), Partition: r.Partition}
}

func (r *Record) positions() coverage.Interval {
	return coverage.Interval{From: r.Position, Next: r.Next}
}

func (r *Record) heldBy(set *coverage.Set) bool {
	return len(set.Missing(coverage.Interval{From: r.Position, Next: r.Position + 1})) == 0
}

func (r *Record) row() frame.Record {
	row := frame.Record{Position: r.Position, TimestampMS: r.TimestampMS, TimestampKind: r.TimestampKind, Key: r.Key.bytes(), Value: r.Value.bytes()}
	for _, h := range r.Headers {
		row.Headers = append(row.Headers, frame.Header{Name: string(h.Name), Value: h.Value.bytes()})
	}
	return row
}

// text is any bytes. In JSON it is a string if it is UTF-8, so that people can
// read and correct it, and {"base64": "..."} otherwise.
type text string

type binary struct {
	Base64 []byte `json:"base64"`
}

func textOf(b []byte) *text {
	if b == nil {
		return nil
	}
	return new(text(b))
}

func (t *text) bytes() []byte {
	if t == nil {
		return nil
	}
	return []byte(*t)
}

func (t *text) MarshalJSON() ([]byte, error) {
	if utf8.ValidString(string(*t)) {
		return json.Marshal(string(*t))
	}
	return json.Marshal(binary{t.bytes()})
}

func (t *text) UnmarshalJSON(data []byte) error {
	if data[0] != '{' {
		return json.Unmarshal(data, (*string)(t))
	}
	var b binary
	if err := json.Unmarshal(data, &b); err != nil || b.Base64 == nil {
		return errNoText
	}
	*t = text(b.Base64)
	return nil
}
