package column

import (
	"bytes"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

// Array shares b's memory, and is valid until b changes.
func (b *Buffer) Array() arrow.Array { return array.MakeFromData(b.arrayData()) }

func (b *Buffer) arrayData() arrow.ArrayData {
	buffers := append(make([]*memory.Buffer, 0, 3), b.validity())
	if b.width == varies {
		buffers = append(buffers, memory.NewBufferBytes(arrow.Int32Traits.CastToBytes(b.offsets)))
	}
	if b.children == nil {
		buffers = append(buffers, memory.NewBufferBytes(b.packed()))
	}
	var children []arrow.ArrayData
	for _, c := range b.children {
		children = append(children, c.arrayData())
	}
	return array.NewData(table.ArrowType(b.typ), b.n, buffers, children, len(b.nulls), 0)
}

func (b *Buffer) validity() *memory.Buffer {
	if len(b.nulls) == 0 {
		return nil
	}
	bits := bytes.Repeat([]byte{0xff}, (b.n+7)/8)
	for _, i := range b.nulls {
		bits[i/8] &^= 1 << (i % 8)
	}
	return memory.NewBufferBytes(bits)
}

func (b *Buffer) packed() []byte {
	if b.typ.Kind != sdk.TypeBool {
		return b.data
	}
	bits := make([]byte, (b.n+7)/8)
	for i, set := range b.data {
		bits[i>>3] |= set << (i & 7)
	}
	return bits
}
