package contract

import (
	"errors"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

func (b *builder) testWhen() (claim, *verdict) {
	switch holds, err := b.match(b.when); {
	case holds:
		return claims, nil
	case errors.Is(err, expr.ErrUnknown):
		return cannotTell, b.reader.lacksSchema()
	case errors.Is(err, expr.ErrCost), err == errNeedsUnchanged:
		return claims, refuse(sdk.RefusedByContract, "when", err)
	}
	return declines, nil // also where it fails: other kinds of event have other fields
}

func (b *builder) match(p *expr.Program) (bool, error) {
	if !b.hasPlaceholder() {
		return b.reader.conditions.Match(p)
	}
	holds, err := b.withholding.MatchPartial(p)
	switch {
	case err != nil && b.reader.lacksSchema() != nil:
		return false, expr.ErrUnknown
	case errors.Is(err, expr.ErrUnknown):
		return false, errNeedsUnchanged
	}
	return holds, err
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
	switch p, root := b.placeholder, b.reader.root; {
	case p == nil || b.reader.err != nil:
		return false
	case b.debezium():
		return p.isIn(root.Field("after")) || p.isIn(root.Field("before"))
	default:
		return p.isIn(root)
	}
}

func (p *placeholder) isIn(row value.Value) bool {
	for m := range row.Members() {
		if p.is(m) {
			return row.Kind() == value.Object
		}
	}
	return false
}

// withheldVariable is a variable of when in which the placeholders are marked.
func (b *builder) withheldVariable(i int) expr.Val {
	if recordVariables[i].Name != "value" {
		return b.reader.variable(i)
	}
	if !b.debezium() {
		return expr.Partial(b.reader.root, b.placeholder.mark)
	}
	return expr.Partial(b.reader.root, func(part value.Value) expr.Val {
		if (part.Name() == "after" || part.Name() == "before") && b.placeholder.isIn(part) {
			return expr.Partial(part, b.placeholder.mark)
		}
		return expr.Of(part)
	})
}

func (p *placeholder) mark(v value.Value) expr.Val {
	if p.is(v) {
		return expr.Withheld(p.text)
	}
	return expr.Of(v)
}
