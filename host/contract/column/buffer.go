// Package column turns values into Arrow columns, exactly or not at all.
package column

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var native = binary.NativeEndian

// Reading says what a value means where the value does not.
type Reading struct {
	// Unit is what a number counts where a time is wanted.
	Unit sdk.TimeUnit
	// Zone is that of a timestamp without one.
	Zone *time.Location
	// Dialect may be nil, and its owner may change it between records.
	Dialect *Dialect
	// Instants says that numbers count in UTC, whatever the dialect.
	Instants bool
	// Exact refuses a fraction whose digits a float would change.
	Exact bool
	// Truncate drops the digits of a second that the type has no room for.
	Truncate bool
}

// Dialect holds the conventions of Debezium's records where no schema names them:
// dates count days, JSON stands in strings, decimals are as Decimals says.
type Dialect struct {
	Active   bool
	Decimals string
}

func (r *Reading) debezium() bool { return r.Dialect != nil && r.Dialect.Active }

// Buffer is a growing column in Arrow's layout, except that bools take a byte each
// and nulls are a list.
type Buffer struct {
	add  func(*Buffer, value.Value) error
	n    int
	data []byte
	// offsets is nil unless values vary in length.
	offsets  []int32
	nulls    []int
	width    int
	children []*Buffer

	typ     sdk.Type
	reading Reading
	// scratch holds a value that was spelled in text.
	scratch value.Tree
	// extended, made on demand, holds one that was spelled as an object.
	extended *value.Tree
	members  []value.Value
	fields   map[string]int
}

const varies = -1

var kinds = map[sdk.TypeKind]struct {
	width int
	add   func(*Buffer, value.Value) error
}{
	sdk.TypeBool:      {1, (*Buffer).addBool},
	sdk.TypeInt32:     {4, (*Buffer).addInt},
	sdk.TypeInt64:     {8, (*Buffer).addInt},
	sdk.TypeFloat32:   {4, (*Buffer).addFloat},
	sdk.TypeFloat64:   {8, (*Buffer).addFloat},
	sdk.TypeDecimal:   {16, (*Buffer).addDecimal},
	sdk.TypeString:    {varies, (*Buffer).addString},
	sdk.TypeBytes:     {varies, (*Buffer).addBytes},
	sdk.TypeDate:      {4, (*Buffer).addDate},
	sdk.TypeTime:      {8, (*Buffer).addTime},
	sdk.TypeTimestamp: {8, (*Buffer).addTimestamp},
	sdk.TypeUUID:      {16, (*Buffer).addUUID},
	sdk.TypeJSON:      {varies, (*Buffer).addJSON},
	sdk.TypeList:      {varies, (*Buffer).addList},
	sdk.TypeStruct:    {0, (*Buffer).addStruct},
}

// New returns an empty column of a valid type.
func New(t sdk.Type, r Reading) *Buffer {
	b := &Buffer{typ: t, reading: r, width: kinds[t.Kind].width, add: kinds[t.Kind].add, fields: map[string]int{}}
	if b.width == varies {
		b.offsets = []int32{0}
	}
	if r.Unit == "" && t.Unit != sdk.Microseconds { // which is also the unit of a plain "timestamp"
		b.reading.Unit = t.Unit
	}
	if t.Elem != nil {
		b.children = []*Buffer{New(*t.Elem, r)}
	}
	for i, f := range t.Fields {
		b.children, b.members, b.fields[f.Name] = append(b.children, New(f.Type, r)), append(b.members, nil), i
	}
	return b
}

// Append adds v, or else nothing. A missing value is null.
func (b *Buffer) Append(v value.Value) error {
	if v.Kind() <= value.Null {
		b.AppendNull()
		return nil
	}
	if v.Kind() == value.Object {
		v = b.unwrapped(v)
	}
	if err := b.add(b, v); err != nil {
		b.Truncate(b.n)
		return err
	}
	b.n++
	return nil
}

// AppendNull adds a null.
func (b *Buffer) AppendNull() {
	b.nulls = append(b.nulls, b.n)
	if b.n++; b.width == varies {
		b.offsets = append(b.offsets, b.offsets[b.n-1])
		return
	}
	b.data = append(b.data, make([]byte, b.width)...)
	for _, c := range b.children {
		c.AppendNull()
	}
}

// AppendRaw adds what Raw would return.
func (b *Buffer) AppendRaw(raw []byte) {
	b.data = append(b.data, raw...)
	if b.n++; b.width == varies {
		b.endValue()
	}
}

func (b *Buffer) endValue() { b.offsets = append(b.offsets, int32(len(b.data))) }

// AppendFrom adds value i of a column of the same type.
func (b *Buffer) AppendFrom(src *Buffer, i int) {
	switch {
	case src.IsNull(i):
		b.AppendNull()
	case b.children == nil:
		b.AppendRaw(src.Raw(i))
	default:
		b.appendNestedFrom(src, i)
	}
}

// Truncate keeps the first n values.
func (b *Buffer) Truncate(n int) {
	if b.n = n; len(b.nulls) > 0 {
		kept, _ := slices.BinarySearch(b.nulls, n)
		b.nulls = b.nulls[:kept]
	}
	bytes, inner := n*b.width, n
	if b.width == varies {
		b.offsets = b.offsets[:n+1]
		bytes, inner = int(b.offsets[n]), int(b.offsets[n])
	}
	if b.children == nil {
		b.data = b.data[:bytes]
	}
	for _, c := range b.children {
		c.Truncate(inner)
	}
}

// Size is about the number of bytes that b's values take.
func (b *Buffer) Size() int {
	size := len(b.data) + 4*len(b.offsets) + 8*len(b.nulls)
	for _, c := range b.children {
		size += c.Size()
	}
	return size
}

// Shed gives up the memory of an empty column if it is more than limit bytes.
func (b *Buffer) Shed(limit int) {
	if b.capacity() > limit {
		*b = *New(b.typ, b.reading)
	}
}

func (b *Buffer) capacity() int {
	size := cap(b.data) + 4*cap(b.offsets) + 8*cap(b.nulls)
	for _, c := range b.children {
		size += c.capacity()
	}
	return size
}
