package contract

import (
	"errors"
	"fmt"
	"strings"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// take gives a record that is no tombstone its outcome.
func (b *builder) take() *verdict {
	switch r := b.reader; {
	case r.err != nil:
		return undecoded(r.err)
	case b.debezium():
		return b.takeChange(r.root)
	case b.enveloped():
		return b.takeFlat(r.root)
	default:
		return b.write(r.root)
	}
}

func (b *builder) write(row value.Value) *verdict {
	if v, decided := b.takeDelete(); decided {
		return v
	}
	return b.settle(b.judge(row))
}

// settle ends the row in the making as its verdict says.
func (b *builder) settle(v *verdict) *verdict {
	switch {
	case v == nil:
		b.commit()
	case v == filtered && b.upsert && b.keyFault() == nil: // or else the key's old row would stay
		b.commitDelete(true)
	default:
		b.takeBack()
	}
	return v
}

// judge makes a row.
func (b *builder) judge(row value.Value) *verdict {
	if err := b.reader.unexpanded; err != nil {
		return undecoded(err)
	}
	if !b.root.fits(row.Kind()) {
		return refuse(sdk.RefusedByContract, "", b.noObject(row))
	}
	return b.judgeFitting(row)
}

// judgeFitting applies the filter first, so that a record which the user does
// not want need not fit the columns.
func (b *builder) judgeFitting(row value.Value) *verdict {
	b.hasMore = b.root.fill(row)
	fault := b.fillCells(ofRow)
	if b.filter != nil && !fault.pending() {
		if v := b.applyFilter(); v == filtered || fault == nil {
			fault = v
		}
	}
	if fault != nil {
		return fault
	}
	if v := b.applyChecks(); v != nil {
		return v
	}
	return b.applyRules()
}

func (b *builder) noObject(row value.Value) error {
	if row.Kind() == value.Null && b.upsert && !b.enveloped() {
		return errors.New(`expected an object, got null; if that means a delete, as in Debezium's flattened events, set envelope = "connect"`)
	}
	if row.Kind() == value.Null && b.spec.MongoDB() {
		return errors.New("the event has no document. That is harmless if it was deleted soon after this update; otherwise an update needs capture.mode=change_streams_update_full, and an appended delete a pre-image")
	}
	if row.Kind() == value.String && strings.HasPrefix(row.Text(), "{") {
		return errors.New(`expected an object, got one inside a string: set nested_json = ["value"]`)
	}
	return fmt.Errorf("expected an object, got %s", row.Brief())
}

func (b *builder) applyFilter() *verdict {
	switch keep, err := b.test(b.filter); {
	case errors.Is(err, expr.ErrUnknown):
		return refuse(sdk.RefusedByContract, "filter", errNeedsUnchanged)
	case err != nil:
		return refuse(sdk.RefusedByContract, "filter", err)
	case !keep:
		return filtered
	}
	return nil
}

func (b *builder) applyChecks() *verdict {
	for _, i := range b.checked {
		c := &b.cells[i]
		if fault := c.check(c.buffer, b.rows); fault != "" {
			v, _ := b.lookUp(c) // it had a value a moment ago
			return refuse(sdk.RefusedByCheck, c.Name, fmt.Errorf("%s %s", v.Brief(), fault))
		}
	}
	return nil
}

// applyRules passes over a rule that only an unchanged column could decide.
func (b *builder) applyRules() *verdict {
	for i, p := range b.rules {
		holds, err := b.test(p)
		if holds || errors.Is(err, expr.ErrUnknown) {
			continue
		}
		if err == nil {
			return b.broken[i]
		}
		return refuse(sdk.RefusedByCheck, b.spec.Rules[i].Name, err)
	}
	return nil
}

func brokenRules(rules []spec.Rule) (verdicts []*verdict) {
	for _, r := range rules {
		verdicts = append(verdicts, refuse(sdk.RefusedByCheck, r.Name, fmt.Errorf("%s is false", r.Expr)))
	}
	return verdicts
}

func (b *builder) test(p *expr.Program) (bool, error) {
	if holds, decided := b.direct.Test(p, b.rows); decided {
		return holds, nil
	}
	return b.evaluator.Test(p)
}

func (b *builder) variables() (out []expr.Variable) {
	for i := range b.cells {
		out = append(out, expr.Variable{Buffer: b.cells[i].buffer, Err: &b.cells[i].err})
	}
	return out
}

func (b *builder) variable(i int) expr.Val { return b.cellValue(i, false) }

func (b *builder) localVariable(i int) expr.Val { return b.cellValue(i, true) }

func (b *builder) cellValue(i int, keepLocal bool) expr.Val {
	if b.cells[i].err != nil {
		return nil
	}
	return expr.OfColumn(b.cells[i].buffer, b.rows, keepLocal)
}
