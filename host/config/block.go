package config

import (
	"fmt"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// block is a decoded block that later checks can point into.
type block struct {
	place
	body *hclsyntax.Body
	// doubtful says that an attribute is missing, misspelt or without a usable value.
	doubtful bool
}

// decodeBlock decodes a block's attributes, and reports inner blocks that do not belong.
func decodeBlock[T any](d *decoder, b *hclsyntax.Block, table []attribute[T], into T, required ...string) block {
	where, before := "in a "+b.Type+" block", len(d.doc.doubts)
	at := place{doc: d.doc, def: b.DefRange(), attrs: decodeAttributes(d, b.Body, where, table, into, nil)}
	for _, name := range required {
		misspelt := slices.ContainsFunc(d.doc.doubts[before:], func(x doubt) bool { return x.name == name })
		if !at.has(name) && !misspelt {
			d.doc.doubt(name, at.def)
			d.problem(at.def, "Missing attribute", fmt.Sprintf(`A %s block needs %s = "...".`, b.Type, name))
		}
	}
	for _, inner := range b.Body.Blocks {
		if !isBlockIn(where, inner.Type) {
			d.unknownBlock(inner, where, blocksIn(where))
		}
	}
	return block{at, b.Body, len(d.doc.doubts) > before}
}

// valueAt is the range of an attribute's value, or of the block's head without it.
func (b block) valueAt(attr string) hcl.Range {
	if a := b.body.Attributes[attr]; a != nil {
		return a.Expr.Range()
	}
	return b.def
}

// textAttribute is an attribute that takes any string.
func textAttribute[T any](name string, field func(T) *string) attribute[T] {
	return attribute[T]{name, cty.String, "", func(into T, v cty.Value) error {
		*field(into) = v.AsString()
		return nil
	}}
}

func blocksOf(body *hclsyntax.Body, kind string) []*hclsyntax.Block {
	return slices.DeleteFunc(slices.Clone(body.Blocks), func(b *hclsyntax.Block) bool { return b.Type != kind })
}
