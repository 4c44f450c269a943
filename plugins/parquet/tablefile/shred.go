package tablefile

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk"
)

// column takes the values of a column, or of a part of one, apart into its leaves.
type column struct {
	typ      sdk.Type
	leaves   []*pages.Column
	children []*column
	// def is the definition level of a value that is not null; lists counts the lists
	// around it.
	def, lists int
}

// newColumn takes as many of the leaves as it needs.
func newColumn(t sdk.Type, leaves []*pages.Column, def, lists int) *column {
	c := &column{typ: t, leaves: leaves[:1], def: def, lists: lists}
	switch t.Kind {
	case sdk.TypeList:
		c.children = []*column{newColumn(*t.Elem, leaves, def+2, lists+1)}
		c.leaves = c.children[0].leaves
	case sdk.TypeStruct:
		n := 0
		for _, f := range t.Fields {
			child := newColumn(f.Type, leaves[n:], def+1, lists)
			c.children, n = append(c.children, child), n+len(child.leaves)
		}
		c.leaves = leaves[:n]
	}
	return c
}

// adder adds value i of an array, at a repetition level.
type adder func(i, rep int)

// bind returns the adder of a. A nil array is all null.
func (c *column) bind(a arrow.Array) adder {
	if a == nil {
		return func(_, rep int) { c.addNothing(rep, c.def-1) }
	}
	add := c.bindValid(a)
	if a.NullN() == 0 {
		return add
	}
	return func(i, rep int) {
		if a.IsNull(i) {
			c.addNothing(rep, c.def-1)
		} else {
			add(i, rep)
		}
	}
}

func (c *column) addNothing(rep, def int) {
	for _, l := range c.leaves {
		l.Null(rep, def)
	}
}

func (c *column) bindValid(a arrow.Array) adder {
	switch a := a.(type) {
	case *array.List:
		return c.bindList(a)
	case *array.Struct:
		return c.bindStruct(a)
	}
	return bindLeaf(c.leaves[0], c.typ, a)
}

func (c *column) bindList(a *array.List) adder {
	element := c.children[0].bind(a.ListValues())
	return func(i, rep int) {
		from, to := a.ValueOffsets(i)
		if from == to {
			c.addNothing(rep, c.def)
		}
		for k := from; k < to; k++ {
			element(int(k), rep)
			rep = c.lists + 1
		}
	}
}

func (c *column) bindStruct(a *array.Struct) adder {
	fields := make([]adder, len(c.children))
	for k, child := range c.children {
		fields[k] = child.bind(a.Field(k))
	}
	return func(i, rep int) {
		for _, add := range fields {
			add(i, rep)
		}
	}
}
