package contract

import (
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var (
	errMissing = errors.New("the value is missing")
	errNull    = errors.New("the value is null")
)

// filling says what the slots hold.
type filling uint8

const (
	ofRow filling = iota
	// ofKey: what they lack is unknown rather than null.
	ofKey
	// ofDelete: a default would name another row, or a time that the row outranks.
	ofDelete
)

// fillCells appends one value to every column, and returns a row's first fault.
func (b *builder) fillCells(of filling) *verdict {
	b.unchanged = b.unchanged[:0]
	var first *cell
	for i := range b.cells {
		c := &b.cells[i]
		if s := c.slot; s == nil || s.value.Kind() <= value.Null || s.value.Untyped() || b.placeholder != nil || c.guard != 0 {
			c.err = b.fillCell(c, of)
		} else if err := c.buffer.Append(s.value); err != nil || c.err != nil {
			c.err = err
		} else {
			continue
		}
		if c.err != nil && b.failCell(i) && (first == nil || errors.Is(c.err, value.ErrPending)) {
			first = c
		}
	}
	if first == nil || of != ofRow {
		return nil
	}
	if first.origin == fromKey {
		first.err = b.withKeyAdvice(first.err)
	}
	if first.err == errMissing && first.origin == fromValue {
		first.err = b.root.whyMissing(first.path)
	}
	return first.verdict()
}

// failCell leaves a cell empty, and reports whether that spoils the row.
func (b *builder) failCell(i int) bool {
	c := &b.cells[i]
	if c.buffer.AppendNull(); c.err != errUnchanged || c.inKey {
		return true
	}
	if b.upsert {
		b.markUnchanged(i)
	}
	return !b.upsert && !c.Nullable
}

func (c *cell) verdict() *verdict {
	switch {
	case errors.Is(c.err, errKey):
		return refuse(sdk.RefusedByDecoder, c.Name, c.err)
	case c.err == errMissing || c.err == errNull:
		return refuse(sdk.RefusedByContract, c.Name, fmt.Errorf("%w, and the column is not nullable", c.err))
	}
	return refuse(sdk.RefusedByContract, c.Name, c.err)
}

func (b *builder) fillCell(c *cell, of filling) error {
	v, err := b.lookUp(c)
	if err == nil && c.guard != 0 && b.distrusts(c, v) {
		return errAssumed
	}
	if v.Untyped() && c.buffer.Blank(v) {
		v = nil
	}
	switch kind := v.Kind(); {
	case err != nil:
		return err
	case kind > value.Null:
		return c.buffer.Append(v)
	case of == ofKey && c.origin == fromValue, of == ofDelete && c.fallback != nil:
		return errMissing
	case c.fallback != nil && (kind == value.Missing || !c.Nullable):
		c.buffer.AppendFrom(c.fallback, 0)
	case c.Nullable:
		c.buffer.AppendNull()
	case kind == value.Null:
		return errNull
	default:
		return errMissing
	}
	return nil
}

func (b *builder) lookUp(c *cell) (value.Value, error) {
	switch c.origin {
	case fromValue:
		return c.slot.value, b.unsent(c, c.top.value, c.path == nil)
	case fromKey:
		return b.keyPart(c, c.path)
	case fromWindowStart, fromWindowEnd:
		return b.windowPart(c)
	case fromEnvelope:
		return b.envelopePart(c)
	case fromExpr:
		return b.compute(c)
	}
	b.scratch.Reset()
	b.reader.addFact(&b.scratch, c.source, c.Type.Kind)
	return b.scratch.Root(), b.scratch.Err()
}

func (b *builder) envelopePart(c *cell) (value.Value, error) {
	event := b.reader.root
	if !c.within("after") {
		return event.At(c.path), nil
	}
	return event.At(c.path), b.unsent(c, event.At(c.path[:min(2, len(c.path))]), len(c.path) == 1)
}

func (b *builder) compute(c *cell) (value.Value, error) {
	b.scratch.Reset()
	switch result, err := b.evaluatorOf(c).Eval(c.program); {
	case errors.Is(err, expr.ErrNull):
		b.scratch.Null()
	case errors.Is(err, expr.ErrUnknown):
		return nil, b.whyUnknown(c.program)
	case err != nil:
		return nil, err
	default:
		if err = expr.Store(&b.scratch, result); err != nil {
			return nil, err
		}
	}
	return b.scratch.Root(), nil
}

func (b *builder) evaluatorOf(c *cell) *expr.Evaluator {
	if c.Zone != "" {
		return b.zoned
	}
	return b.evaluator
}

// whyUnknown says that a result is unchanged if all that it is made of is.
func (b *builder) whyUnknown(p *expr.Program) error {
	why := errUnchanged
	for i := range p.Inputs() {
		if err := b.cells[i].err; err == nil {
			why = errNeedsUnchanged
		} else if err != errUnchanged {
			return expr.ErrUnknown
		}
	}
	return why
}
