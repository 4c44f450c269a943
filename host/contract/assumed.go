package contract

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/host/contract/value"
)

// A schema's default for a renamed key would put all records into one row, and that for a
// renamed event time would have them lose to every stored row.

var errAssumed = errors.New("the record's schema lacks this field, and its default must not decide which row is replaced. " +
	"If it was renamed, retry with a contract whose version and names fit the record; otherwise declare the column with a default")

// guardCells has an upsert distrust such defaults. One for a field that a key has gained is fine.
func (b *builder) guardCells() {
	if !b.upsert || b.newDecoder == nil {
		return
	}
	time := slices.IndexFunc(b.fields, func(f *field) bool { return f.Name == b.spec.EventTime })
	for _, c := range b.inputsOf(append([]int{time}, b.key...)) {
		c.distrusts = value.Displaced
	}
	if key := b.inputsOf(b.key); len(key) == 1 {
		key[0].distrusts = value.Lacking
	}
}

// trust lets the column's own default take the place of one that it distrusts.
func (b *builder) trust(c *cell, v value.Value) (value.Value, error) {
	switch why := max(b.reader.tree.Assumption(v), b.reader.keyPart.tree.Assumption(v)); {
	case why < c.distrusts || v.Kind() <= value.Null:
		return v, nil
	case c.fallback != nil:
		return nil, nil
	}
	return nil, errAssumed
}
