package contract

import (
	"cmp"
	"errors"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

func (b *builder) testWhen() (claim, *verdict) {
	holds, err := b.reader.conditions.Match(b.when)
	switch partial := b.hasPlaceholder(); {
	case errors.Is(err, expr.ErrCost):
		return claims, refuse(sdk.RefusedByContract, "when", err)
	case partial && b.withholding.NeedsWithheld(b.when):
		return claims, cmp.Or(b.reader.waiting(), refuse(sdk.RefusedByContract, "when", errNeedsUnchanged))
	case holds:
		return claims, nil
	case errors.Is(err, expr.ErrUnknown), partial: // NeedsWithheld may have been first to ask for the key
		return cannotTell, b.reader.waiting()
	}
	return declines, nil // also where it fails: other kinds of event have other fields
}

// recordVariables are what when can name.
var recordVariables = []sdk.Column{
	{Name: "value", Type: sdk.Type{Kind: sdk.TypeJSON}},
	{Name: "key", Type: sdk.Type{Kind: sdk.TypeJSON}},
	{Name: "headers", Type: sdk.Type{Kind: sdk.TypeJSON}},
	{Name: "schema", Type: sdk.Type{Kind: sdk.TypeString}},
	{Name: "topic", Type: sdk.Type{Kind: sdk.TypeString}},
	{Name: "partition", Type: sdk.Type{Kind: sdk.TypeInt64}},
}

func (r *reader) variable(i int) expr.Val {
	var t value.Tree
	switch name := recordVariables[i].Name; {
	case name == "key":
		if key, err := r.key(); err == nil {
			return expr.Of(key)
		}
		return nil
	case name == "headers":
		r.addHeaders(&t)
	case name == "topic" || name == "partition":
		r.addFact(&t, source{origin: origins[name]}, "")
	case r.tombstone || r.err != nil:
		return nil
	case name == "schema":
		t.String(r.tree.Schema)
	default:
		return expr.Of(r.root)
	}
	return expr.Of(t.Root())
}

func (b *builder) hasPlaceholder() bool {
	if b.placeholder == nil || b.reader.err != nil {
		return false
	}
	for m := range b.reader.root.Field("after").Members() {
		if b.placeholder.is(m) {
			return true
		}
	}
	return false
}

// withheldVariable is a variable of when in which the placeholders are marked.
func (b *builder) withheldVariable(i int) expr.Val {
	if recordVariables[i].Name != "value" {
		return b.reader.variable(i)
	}
	return expr.OfObject(b.reader.root, func(part value.Value) expr.Val {
		if part.Name() == "after" && part.Kind() == value.Object {
			return expr.OfObject(part, b.placeholder.mark)
		}
		return expr.Of(part)
	})
}

func (p *placeholder) mark(v value.Value) expr.Val {
	if p.is(v) {
		return expr.Withheld(v)
	}
	return expr.Of(v)
}
