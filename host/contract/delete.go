package contract

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

func (b *builder) deleteByRecordKey() *verdict {
	b.root.fill(nil)
	var own value.Tree
	if inputs := b.keyInputs(); len(inputs) > 0 {
		key, err := b.reader.key()
		if err != nil {
			return undecoded(err)
		}
		b.setDialect(&b.reader.keyPart)
		if b.spec.MongoDB() {
			spreadDocumentID(key.Field("id"), inputs)
		} else if key.Kind() >= value.List {
			b.spreadKey(key, inputs)
		} else if len(inputs) == 1 && (len(b.key) == 1 || !b.keyHas(fromKey)) { // or else the key is that other column
			if key.Untyped() {
				key, _ = b.reader.plainKey(&own, inputs[0].Type.Kind) // it was read a moment ago
			}
			inputs[0].slot.value = key
		}
	}
	v := b.deleteFilledKey()
	if v != nil && v.reason == sdk.RefusedByContract {
		v.err = b.withKeyAdvice(v.err)
	}
	return v
}

// keyInputs are the columns of the value that the primary key consists or is computed of.
func (b *builder) keyInputs() []*cell {
	return slices.DeleteFunc(b.keySources(), func(c *cell) bool { return c.origin != fromValue })
}

// keySources also has those from outside the value.
func (b *builder) keySources() (inputs []*cell) {
	for _, i := range b.keyLeaves {
		inputs = append(inputs, &b.cells[i])
	}
	return inputs
}

// spreadKey finds columns in a record's key by their pointer, or else by their name.
func (b *builder) spreadKey(key value.Value, inputs []*cell) {
	for _, c := range inputs {
		if c.slot.value = key.At(c.path); c.slot.value == nil {
			c.slot.value = key.Field(c.Name)
		}
	}
}

// spreadDocumentID ignores names, since a document may have an id beside its _id.
func spreadDocumentID(id value.Value, inputs []*cell) {
	for _, c := range inputs {
		if c.path != nil && c.path[0] == "_id" {
			c.slot.value = id.At(c.path[1:])
		}
	}
}

// deleteFilledKey deletes the key that the slots hold.
func (b *builder) deleteFilledKey() *verdict {
	b.fillCells(ofKey)
	c := b.keyFault()
	if c == nil {
		b.commitDelete(false)
		return nil
	}
	b.takeBack()
	if v := b.reader.lacksSchema(); v != nil {
		return v
	}
	if errors.Is(c.err, errKey) {
		return c.verdict()
	}
	return refuse(sdk.RefusedByContract, c.Name, fmt.Errorf("the record deletes a row, but its key does not say which: %w", c.err))
}

// keyFault is the first column of the primary key that has no value.
func (b *builder) keyFault() *cell {
	for _, i := range b.key {
		if b.cells[i].err != nil {
			return &b.cells[i]
		}
	}
	return nil
}
