package pages

import (
	"encoding/binary"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

var le = binary.LittleEndian

// Column takes the values of a leaf, and copies them. A value whose repetition level,
// rep, is 0 begins a row.
type Column struct {
	layout
	pageBytes  int
	dictionary *dictionary // nil: values are PLAIN

	open page
	full []*page // of this row group
	rows int64   // of this row group
	size int64
}

// layout is what encoding needs to know of a column. It is fixed before the first value.
type layout struct {
	leaf   parquet.LeafColumn
	kind   parquet.Kind
	codec  *Codec
	bounds boundsFunc
}

func newColumn(leaf parquet.LeafColumn, codec *Codec, pageBytes int) *Column {
	c := &Column{layout: layout{leaf, leaf.Node.Type().Kind(), codec, boundsFor(leaf.Node.Type())}, pageBytes: pageBytes}
	if e := leaf.Node.Encoding(); e != nil && e.Encoding() == format.RLEDictionary {
		c.dictionary, c.bounds = new(dictionary), wholeTextBounds
	}
	return c
}

// SkipBounds leaves the smallest and largest value out of the file. Call it first.
func (c *Column) SkipBounds() { c.bounds = noBounds }

// Size is about that of all values so far, before compression.
func (c *Column) Size() int64 { return c.size }

// Null adds a value that is defined only up to the level def.
func (c *Column) Null(rep, def int) {
	c.next(rep, def, 0)
	c.open.nulls++
}

// Int32 and Int64 also take the bits of floating-point numbers.
func (c *Column) Int32(rep int, v int32) { le.PutUint32(c.defined(rep, 4), uint32(v)) }
func (c *Column) Int64(rep int, v int64) { le.PutUint64(c.defined(rep, 8), uint64(v)) }

// Bool adds a boolean.
func (c *Column) Bool(rep int, v bool) {
	var b byte
	if v {
		b = 1
	}
	c.defined(rep, 1)[0] = b
}

// Fixed adds a byte array of the column's length.
func (c *Column) Fixed(rep int, v []byte) {
	copy(c.defined(rep, len(v)), v)
	c.size += int64(len(v))
}

// Bytes and Text add a byte array.
func (c *Column) Bytes(rep int, v []byte) { addArray(c, rep, v) }
func (c *Column) Text(rep int, v string)  { addArray(c, rep, v) }

func addArray[T string | []byte](c *Column, rep int, v T) {
	if d := c.dictionary; d != nil {
		binary.NativeEndian.PutUint32(c.defined(rep, 4), indexIn(d, v))
		return
	}
	to := c.defined(rep, 4+len(v))
	le.PutUint32(to, uint32(len(v)))
	copy(to[4:], v)
	c.size += int64(len(v))
}

func (c *Column) defined(rep, size int) []byte { return c.next(rep, c.leaf.MaxDefinitionLevel, size) }

// next notes a value's levels and returns the place for its bytes.
func (c *Column) next(rep, def, size int) []byte {
	p := &c.open
	if rep == 0 {
		c.makeRoom(size)
		c.rows++
	}
	if c.leaf.MaxRepetitionLevel > 0 {
		p.reps = append(p.reps, byte(rep))
	}
	if c.leaf.MaxDefinitionLevel > 0 {
		p.defs = append(p.defs, byte(def))
	}
	p.count++
	c.size += 8
	return p.extend(size)
}

// makeRoom turns the page unless a row that begins with size bytes belongs in it.
func (c *Column) makeRoom(size int) {
	if p := &c.open; p.count > 0 && (len(p.values)+size > c.pageBytes || p.count*8 >= c.pageBytes) {
		c.turnPage()
	}
}

// turnPage expects the next page to be like the last.
func (c *Column) turnPage() {
	values, reps, defs := min(len(c.open.values), c.pageBytes), min(len(c.open.reps), c.pageBytes/8), min(len(c.open.defs), c.pageBytes/8)
	c.endPage()
	c.open = page{firstRow: c.rows, values: buffer(values), reps: buffer(reps), defs: buffer(defs)}
}

func (c *Column) endPage() {
	p := c.open
	p.indexed = c.dictionary != nil
	c.full, c.open = append(c.full, p.start(&c.layout)), page{}
}

// endChunk ends the column's part of a row group. Its pages may not be done yet.
func (c *Column) endChunk() chunk {
	c.endPage()
	out := chunk{layout: &c.layout, pages: c.full}
	if c.dictionary != nil {
		out.pages = append([]*page{c.dictionary.take().start(&c.layout)}, out.pages...)
	}
	c.full, c.rows = nil, 0
	return out
}
