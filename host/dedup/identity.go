package dedup

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/twg-io/twg/sdk/frame"
)

// Identity says what makes two records of a topic the same.
type Identity struct {
	// ByValue compares whole values instead of key and event time.
	ByValue bool
	// Key and Time are JSON pointers into the value. Without them, the record's own
	// key and timestamp count.
	Key  []string
	Time string
}

// appendParts appends what is compared, with nil for what the record lacks.
func (id Identity) appendParts(parts [][]byte, r *frame.Record) [][]byte {
	if id.ByValue {
		return append(parts, r.Value)
	}
	if len(id.Key) == 0 {
		parts = append(parts, r.Key)
	}
	for _, pointer := range id.Key {
		parts = append(parts, field(r.Value, pointer))
	}
	return append(parts, id.eventTime(r))
}

func (id Identity) eventTime(r *frame.Record) []byte {
	switch {
	case id.Time != "":
		return field(r.Value, id.Time)
	case timeOf(r) == 0:
		return nil
	}
	return strconv.AppendInt(nil, r.TimestampMS, 10)
}

// timeOf is 0 for a record without a usable timestamp.
func timeOf(r *frame.Record) int64 {
	if r.TimestampMS < 0 || r.TimestampMS > maxTime {
		return 0
	}
	return r.TimestampMS
}

var unescape = strings.NewReplacer("~1", "/", "~0", "~")

// field is the JSON text at a pointer, or nil if that is missing or null.
func field(text []byte, pointer string) []byte {
	for name := range strings.SplitSeq(pointer[1:], "/") {
		text = child(text, unescape.Replace(name))
	}
	if string(text) == "null" {
		return nil
	}
	return text
}

func child(text []byte, name string) []byte {
	var object map[string]json.RawMessage
	if json.Unmarshal(text, &object) == nil {
		return object[name]
	}
	var list []json.RawMessage
	if i, err := strconv.Atoi(name); err == nil && json.Unmarshal(text, &list) == nil && i >= 0 && i < len(list) {
		return list[i]
	}
	return nil
}
