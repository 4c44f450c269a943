package trail

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/twg-io/twg/sdk"
)

// column carries one field of an Entry into a table and back.
type column struct {
	name  string
	typ   sdk.Type
	write func(array.Builder, *Entry)
	read  func(string, *Entry) error // nil: twg has no use for it
}

// only makes the column null in other entries.
func (c column) only(has func(*Entry) bool) column {
	write := c.write
	c.write = func(b array.Builder, e *Entry) {
		if has(e) {
			write(b, e)
		} else {
			b.AppendNull()
		}
	}
	return c
}

func (c column) unread() column {
	c.read = nil
	return c
}

// isProse is true of text that twg never reads back.
func (c column) isProse() bool {
	return c.read == nil && (c.typ.Kind == sdk.TypeString || c.typ.Kind == sdk.TypeJSON)
}

func text[T ~string](name string, field func(*Entry) *T) column {
	return column{name, sdk.Type{Kind: sdk.TypeString},
		func(b array.Builder, e *Entry) { b.(*array.StringBuilder).Append(storable(string(*field(e)))) },
		func(s string, e *Entry) error { *field(e) = T(s); return nil }}
}

// storable is text that every sink takes.
func storable(s string) string {
	if !utf8.ValidString(s) {
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	return strings.ReplaceAll(s, "\x00", "\uFFFD")
}

func integer[T int32 | int64](name string, kind sdk.TypeKind, field func(*Entry) *T) column {
	return column{name, sdk.Type{Kind: kind},
		func(b array.Builder, e *Entry) { b.(interface{ Append(T) }).Append(*field(e)) },
		func(s string, e *Entry) error {
			n, err := strconv.ParseInt(s, 10, 64)
			*field(e) = T(n)
			return err
		}}
}

func instant(name string, field func(*Entry) *time.Time) column {
	return column{name, sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds},
		func(b array.Builder, e *Entry) {
			b.(*array.TimestampBuilder).Append(arrow.Timestamp(field(e).UnixMicro()))
		},
		func(s string, e *Entry) error {
			n, err := strconv.ParseInt(s, 10, 64)
			*field(e) = time.UnixMicro(n).UTC()
			return err
		}}
}

func recordID(name string) column {
	return column{name, sdk.Type{Kind: sdk.TypeUUID},
		func(b array.Builder, e *Entry) { b.(*array.FixedSizeBinaryBuilder).Append(e.ID[:]) },
		func(s string, e *Entry) error {
			id, err := hex.DecodeString(strings.ReplaceAll(s, "-", ""))
			copy(e.ID[:], id)
			return err
		}}
}

func content(name string, field func(*Entry) []byte) column {
	write := func(b array.Builder, e *Entry) { b.(*array.BinaryBuilder).Append(field(e)) }
	return column{name: name, typ: sdk.Type{Kind: sdk.TypeBytes}, write: write}.only(func(e *Entry) bool { return field(e) != nil })
}

func headers(name string) column {
	write := func(b array.Builder, e *Entry) {
		var list []map[string]any
		for _, h := range e.Record.Headers {
			list = append(list, map[string]any{"name": jsonBytes([]byte(h.Name)), "value": jsonBytes(h.Value)})
		}
		encoded, _ := json.Marshal(list) // strings and bytes cannot fail
		b.(*array.StringBuilder).Append(string(encoded))
	}
	return column{name: name, typ: sdk.Type{Kind: sdk.TypeJSON}, write: write}.only(func(e *Entry) bool { return len(e.Record.Headers) > 0 })
}

// jsonBytes is null, a string, or {"base64": ...} for what jsonb would not take as one.
func jsonBytes(b []byte) any {
	switch {
	case b == nil:
		return nil
	case utf8.Valid(b) && bytes.IndexByte(b, 0) < 0:
		return string(b)
	}
	return map[string][]byte{"base64": b}
}
