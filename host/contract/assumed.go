package contract

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/host/contract/value"
)

// A schema's default for a renamed key would put all records into one row, and that for a
// renamed event time would have them lose to every stored row.

var errAssumed = errors.New("the record's schema lacks this field, and its default must not decide which row is replaced. " +
	"If it was renamed, retry with a contract whose version and names fit the record. Otherwise declare all columns, this one with a default, and pin the schema with subject or version")

// guard says which of a schema's defaults a cell refuses.
type guard uint8

const (
	guardDisplaced guard = 1 << iota
	guardWholeKey
)

// guardCells leaves out columns with a default of their own, and an expression may see to a rename itself.
func (b *builder) guardCells() {
	if !b.upsert || b.newDecoder == nil {
		return
	}
	b.wholeKey = b.keySources()
	for i := range b.cells {
		c := &b.cells[i]
		if c.fallback == nil && (slices.Contains(b.key, i) || c.Name == b.spec.EventTime) {
			c.guard |= guardDisplaced
		}
		if c.fallback == nil && slices.Contains(b.wholeKey, c) {
			c.guard |= guardWholeKey
		}
	}
}

func (b *builder) distrusts(c *cell, v value.Value) bool {
	why := b.assumption(v)
	if why == value.Written || v.Kind() <= value.Null {
		return false
	}
	return c.guard&guardDisplaced != 0 && why == value.Displaced ||
		c.guard&guardWholeKey != 0 && !slices.ContainsFunc(b.wholeKey, b.isWritten)
}

func (b *builder) isWritten(c *cell) bool {
	v, err := b.lookUp(c)
	return err != nil || b.assumption(v) == value.Written
}

func (b *builder) assumption(v value.Value) value.Assumption {
	return max(b.reader.tree.Assumption(v), b.reader.keyPart.tree.Assumption(v))
}
