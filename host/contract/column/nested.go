package column

import (
	"fmt"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// maxBytes bounds a column of lists: a record's "{}" can stand for a wide struct. No row may be larger.
const maxBytes = 64 << 20

// ErrTooLarge is a value that would make its column too large.
var ErrTooLarge = fmt.Errorf("the list takes more than %d MiB", maxBytes>>20)

// spelled returns the JSON in v if v is text that stands for JSON, and otherwise v.
func (b *Buffer) spelled(v value.Value) value.Value {
	if v.Kind() == value.String && (v.Untyped() || b.reading.debezium()) {
		if b.scratch.Reset(); b.scratch.JSON([]byte(v.Text())) == nil {
			return b.scratch.Root()
		}
	}
	return v
}

// unwrapped gives a column of scalars what an object of Extended JSON stands for.
func (b *Buffer) unwrapped(v value.Value) value.Value {
	if b.children != nil || b.typ.Kind == sdk.TypeJSON {
		return v
	}
	if b.extended == nil {
		b.extended = new(value.Tree)
	}
	return b.extended.Extended(v)
}

func (b *Buffer) addJSON(v value.Value) error {
	b.data = b.spelled(v).AppendJSON(b.data)
	b.endValue()
	return nil
}

func (b *Buffer) addList(v value.Value) error {
	if v = b.spelled(v); v.Kind() != value.List {
		return b.misfit(v)
	}
	elements := b.children[0]
	first, limit := elements.n, elements.Size()+maxBytes
	for m := range v.Members() {
		if err := elements.Append(m); err != nil {
			return fmt.Errorf("element %d: %w", elements.n-first, err)
		}
		if (elements.n-first)%64 == 0 && elements.Size() > limit {
			return ErrTooLarge
		}
	}
	b.offsets = append(b.offsets, int32(elements.n))
	return nil
}

func (b *Buffer) addStruct(v value.Value) error {
	if v = b.spelled(v); v.Kind() != value.Object {
		return b.misfit(v)
	}
	defer clear(b.members)
	for m := range v.Members() {
		if i, ok := b.fields[m.Name()]; ok {
			b.members[i] = m
		}
	}
	return b.addFields()
}

func (b *Buffer) addFields() error {
	for i, m := range b.members {
		f := &b.typ.Fields[i]
		if !f.Nullable && m.Kind() <= value.Null {
			return fmt.Errorf("field %s is missing or null", f.Name)
		}
		if err := b.children[i].Append(m); err != nil {
			return fmt.Errorf("field %s: %w", f.Name, err)
		}
	}
	return nil
}

func (b *Buffer) appendNestedFrom(src *Buffer, i int) {
	if b.n++; b.typ.Kind == sdk.TypeStruct {
		for j, c := range b.children {
			c.AppendFrom(src.children[j], i)
		}
		return
	}
	for j, end := src.Elements(i); j < end; j++ {
		b.children[0].AppendFrom(src.children[0], j)
	}
	b.offsets = append(b.offsets, int32(b.children[0].n))
}
