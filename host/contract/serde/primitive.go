// Package serde reads what the serializers of Kafka and Kafka Streams write without a schema.
package serde

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

var errNotText = errors.New("expected a string, got bytes that are not UTF-8")

// Decode adds the one value that b is in a primitive format.
func Decode(t *value.Tree, f spec.Format, b []byte) error {
	switch {
	case f == spec.Bytes:
		t.Bytes(b)
	case f == spec.String:
		if t.Plain(b); t.Root().Kind() != value.String {
			return errNotText
		}
	case len(b) != Width(f):
		return fmt.Errorf("a binary %s has %d bytes, but this has %d", f, Width(f), len(b))
	case f == spec.Int32:
		t.Int(int64(int32(binary.BigEndian.Uint32(b))))
	case f == spec.Int64:
		t.Int(long(b))
	default:
		t.Float64(math.Float64frombits(binary.BigEndian.Uint64(b)))
	}
	return nil
}

// Width is the size of a numeric format's values.
func Width(f spec.Format) int {
	if f == spec.Int32 {
		return 4
	}
	return 8
}

// IsBinary reports that b is hardly meant as text.
func IsBinary(b []byte) bool {
	return !utf8.Valid(b) || bytes.ContainsFunc(b, func(r rune) bool { return r < '\t' })
}

func long(b []byte) int64 { return int64(binary.BigEndian.Uint64(b)) }

// Decoder reads values of a primitive format, and keys as JSON's decoder does.
type Decoder struct {
	value.JSONDecoder
	Format spec.Format
}

func (d Decoder) Value(t *value.Tree, b []byte) error { return Decode(t, d.Format, b) }
