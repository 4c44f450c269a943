package contract

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/sdk"
)

const deleteWhen = "delete_when"

func (c *compiler) compileDeleteWhen() {
	c.deleteWhen = c.expression(deleteWhen, c.spec.DeleteWhen, recordVariables, boolType)
	c.require(c.deleteWhen == nil || !c.debezium(), deleteWhen, "Two kinds of delete", "Debezium's events say what they delete. For rows that are only marked as deleted, use filter.")
}

// takeDelete reports whether delete_when has decided on the record.
func (b *builder) takeDelete() (v *verdict, decided bool) {
	if b.deleteWhen == nil || !b.upsert {
		return nil, false
	}
	return b.testDelete()
}

// testDelete, unlike when, refuses a record that the condition fails on: a mistyped name would lose every delete.
func (b *builder) testDelete() (v *verdict, decided bool) {
	switch holds, err := b.deletesRow(); {
	case b.reader.unexpanded != nil:
		return undecoded(b.reader.unexpanded), true
	case errors.Is(err, expr.ErrUnknown):
		_, unread := b.reader.key()
		return undecoded(cmp.Or(unread, err)), true
	case err != nil:
		return refuse(sdk.RefusedByContract, deleteWhen, err), true
	case holds:
		return b.deleteOwnKey(), true
	}
	return nil, false
}

func (b *builder) deletesRow() (bool, error) {
	if b.hasPlaceholder() {
		return b.match(b.deleteWhen)
	}
	return b.reader.conditions.Test(b.deleteWhen)
}

// deleteOwnKey does not fall back on the record's key, which may only pick the partition.
func (b *builder) deleteOwnKey() *verdict {
	b.root.fill(b.reader.root)
	b.fillCells(ofDelete)
	v := cmp.Or(b.reader.lacksSchema(), b.keyless(), b.unreadable(b.indexOf(b.spec.EventTime)))
	if v == nil {
		b.commitDelete(true)
	} else {
		b.takeBack()
	}
	return v
}

func (b *builder) keyless() *verdict {
	if c := b.keyFault(); c != nil {
		return refuse(sdk.RefusedByContract, c.Name, fmt.Errorf("the record deletes a row, but does not say which: %w. Take the primary key from where deletes have it too", c.err))
	}
	return nil
}

// unreadable refuses a cell whose value, or one that it is computed of, is there and does not fit.
func (b *builder) unreadable(i int) (v *verdict) {
	if i < 0 || slices.Contains([]error{nil, errMissing, errNull}, b.cells[i].err) {
		return nil
	}
	c := &b.cells[i]
	if !errors.Is(c.err, expr.ErrUnknown) {
		return c.verdict()
	}
	for input := range c.program.Inputs() {
		v = cmp.Or(v, b.unreadable(input))
	}
	return v
}
