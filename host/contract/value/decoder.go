package value

import (
	"errors"
	"fmt"
	"unicode/utf8"
)

// Decoder reads one format, for one goroutine. Each method adds one value to an
// empty tree; b is not nil.
type Decoder interface {
	Value(t *Tree, b []byte) error
	Key(t *Tree, b []byte) error
}

// Header returns the last header of that name in the record being decoded, or nil.
type Header func(name string) []byte

// The limits of one record.
const (
	MaxDepth  = 1000
	MaxValues = 1 << 20
)

var (
	// ErrPending says nothing about the record: try again when its schema is known.
	ErrPending = errors.New("the record's schema is not known yet")
	// ErrNoSchema says nothing about the record either, but refuses it: its schema is no longer waited for.
	ErrNoSchema = errors.New("the registry has no usable schema for the record")
	// ErrOtherKind passes a record on to the topic's next contract.
	ErrOtherKind = errors.New("the record is another kind of message")

	ErrTooLarge = fmt.Errorf("the record has more than %d values", MaxValues)
	ErrTooDeep  = fmt.Errorf("the record is nested more than %d deep", MaxDepth)
	errEncoding = errors.New("the record has text that is not UTF-8")
)

// JSONDecoder is the Decoder of JSON.
type JSONDecoder struct{}

func (JSONDecoder) Value(t *Tree, b []byte) error { return t.record(b) }

func (JSONDecoder) Key(t *Tree, b []byte) error {
	t.PlainKey(b)
	return nil
}

// PlainKey adds a key without a schema: an object, list or string of JSON, or else
// what Plain makes of it.
func (t *Tree) PlainKey(b []byte) {
	if len(b) == 0 || b[0] != '{' && b[0] != '[' && b[0] != '"' || t.JSON(b) != nil {
		t.Plain(b)
	}
}

// Plain adds untyped text, or bytes if b is not UTF-8.
func (t *Tree) Plain(b []byte) {
	if utf8.Valid(b) {
		t.add(node{kind: String, text: view(b), untyped: true})
	} else {
		t.Bytes(b)
	}
}
