package contract

import (
	"cmp"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var (
	errUnchanged      = errors.New("the value is unchanged and was not sent: set REPLICA IDENTITY FULL on the source table")
	errNeedsUnchanged = errors.New("it needs a value that is unchanged and was not sent: set REPLICA IDENTITY FULL on the source table")
)

// placeholder is what Debezium sends for a large value that an update left alone,
// in the forms that it takes for the types of column.
type placeholder struct{ text, base64, hex, hstore, uuid string }

func newPlaceholder(setting string) *placeholder {
	text := cmp.Or(setting, "__debezium_unavailable_value")
	if digits, ok := strings.CutPrefix(text, "hex:"); ok {
		if b, err := hex.DecodeString(digits); err == nil && len(b) > 0 {
			text = string(b)
		}
	}
	b, quoted := []byte(text), string(value.AppendQuoted(nil, text))
	return &placeholder{text, base64.StdEncoding.EncodeToString(b), hex.EncodeToString(b), "{" + quoted + ":" + quoted + "}", nameUUID(b)}
}

// nameUUID is Java's UUID.nameUUIDFromBytes.
func nameUUID(name []byte) string {
	sum := md5.Sum(name)
	sum[6], sum[8] = sum[6]&0x0f|0x30, sum[8]&0x3f|0x80
	var t value.Tree
	t.UUID(sum[:])
	return t.Root().Spelling()
}

func (p *placeholder) is(v value.Value) bool {
	switch v.Kind() {
	case value.String, value.Bytes:
		s := v.Text()
		return s == p.text || s == p.base64 || s == p.hex || s == p.hstore
	case value.Object:
		return len(v) == 2 && v.Field(p.text).Text() == p.text
	case value.List:
		return len(v) == 2 && (p.is(v[1:]) || v[1:].Spelling() == p.uuid) || p.isNumbers(v)
	}
	return false
}

// isNumbers recognizes a list of the placeholder's bytes.
func (p *placeholder) isNumbers(list value.Value) bool {
	if len(list) != 1+len(p.text) {
		return false
	}
	rest := p.text
	for m := range list.Members() {
		if n, ok := sentAs(m); !ok || n != int64(int8(rest[0])) {
			return false
		}
		rest = rest[1:]
	}
	return true
}

// sentAs is the integer that v was before a schema made it a date.
func sentAs(v value.Value) (int64, bool) {
	if v.Kind() == value.Date {
		return v.Days(), true
	}
	return v.Int()
}

// unsent says why a column lacks its value, which lies in top: a field of the changed
// row, or the whole row. An upsert can keep a part of no column but other.
func (b *builder) unsent(c *cell, top value.Value, wholeRow bool) error {
	switch {
	case b.placeholder == nil:
		return nil
	case b.placeholder.is(top):
		return errUnchanged
	case !wholeRow || !b.upsert:
		return nil
	}
	for m := range top.Members() {
		if b.placeholder.is(m) && c.keeps(m.Name()) {
			return errNeedsUnchanged
		}
	}
	return nil
}

func (f *field) keeps(member string) bool {
	return f.Type.Kind != sdk.TypeStruct || slices.ContainsFunc(f.Type.Fields, func(m sdk.Column) bool { return m.Name == member })
}

func (b *builder) markUnchanged(column int) {
	b.extendMarks(column)
	b.unchanged[column/8] |= 1 << (column % 8)
}

func (b *builder) extendMarks(column int) {
	for len(b.unchanged) <= column/8 {
		b.unchanged = append(b.unchanged, 0)
	}
}

// markUnchangedFields also names the fields that have a column: a row that is older
// than the column has their only copy in other.
func (b *builder) markUnchangedFields() {
	var names []byte
	for m := range b.root.value.Members() {
		if b.placeholder.is(m) {
			names = value.AppendQuoted(append(names, ','), m.Name())
		}
	}
	if names != nil {
		b.extendMarks(len(b.cells))
		b.unchanged = fmt.Appendf(b.unchanged, "[%s]", names[1:])
	}
}

// otherUnchanged reports that all the leftovers are placeholders.
func (b *builder) otherUnchanged() bool {
	for m := range b.root.value.Members() {
		if s := b.root.byName[m.Name()]; (s == nil || !s.whole) && !b.placeholder.is(m) {
			return false
		}
	}
	return true
}
