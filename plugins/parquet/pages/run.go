package pages

import (
	"encoding/binary"
	"slices"
	"sort"

	"github.com/parquet-go/parquet-go"
)

// The methods here add many rows at once to a column that is in no list. They make the
// same pages as those for single values, several times faster.

// Fill adds n numbers, or byte arrays of the column's length. put writes as many as fit
// into room, in PLAIN form, beginning with the one at index first.
func (c *Column) Fill(n int, put func(room []byte, first int)) {
	size := c.width()
	for first := 0; first < n; {
		k := c.admit(n-first, size)
		put(c.rowsOf(k, c.leaf.MaxDefinitionLevel, k*size), first)
		first += k
	}
	if c.kind == parquet.FixedLenByteArray {
		c.size += int64(n * size)
	}
}

func (c *Column) width() int {
	switch c.kind {
	case parquet.FixedLenByteArray:
		return c.leaf.Node.Type().Length()
	case parquet.Int64, parquet.Double:
		return 8
	}
	return 4
}

// Repeat adds one text n times, to a column with a dictionary.
func (c *Column) Repeat(n int, text string) {
	if n == 0 {
		return
	}
	index := indexIn(c.dictionary, text)
	c.Fill(n, func(room []byte, _ int) {
		for ; len(room) >= 4; room = room[4:] {
			binary.NativeEndian.PutUint32(room, index)
		}
	})
}

// Nulls adds n rows without a value, to a column that is in no struct either.
func (c *Column) Nulls(n int) {
	for n > 0 {
		k := c.admit(n, 0)
		c.rowsOf(k, 0, 0)
		c.open.nulls, n = c.open.nulls+k, n-k
	}
}

// Arrays adds the bytes of data between each two offsets, to a column without a dictionary.
func (c *Column) Arrays(offsets []int32, data []byte) {
	for len(offsets) > 1 {
		k := c.admitArrays(offsets)
		size := int(offsets[k] - offsets[0])
		room := c.rowsOf(k, c.leaf.MaxDefinitionLevel, 4*k+size)
		for i, from := range offsets[:k] {
			le.PutUint32(room, uint32(offsets[i+1]-from))
			room = room[4+copy(room[4:], data[from:offsets[i+1]]):]
		}
		c.size, offsets = c.size+int64(size), offsets[k:]
	}
}

// admit turns the page if it is full, and returns how many of n rows of one size it takes.
func (c *Column) admit(n, size int) int {
	c.makeRoom(size)
	if size > 0 {
		n = min(n, max(1, (c.pageBytes-len(c.open.values))/size))
	}
	return min(n, (c.pageBytes+7)/8-c.open.count)
}

func (c *Column) admitArrays(offsets []int32) int {
	c.makeRoom(4 + int(offsets[1]-offsets[0]))
	n, room := c.admit(len(offsets)-1, 0), c.pageBytes-len(c.open.values)
	return max(1, sort.Search(n, func(i int) bool { return 4*(i+1)+int(offsets[i+1]-offsets[0]) > room }))
}

// rowsOf notes n rows that are defined up to def, and returns the place for their bytes.
func (c *Column) rowsOf(n, def, size int) []byte {
	p := &c.open
	if c.leaf.MaxDefinitionLevel > 0 {
		p.defs = slices.Grow(p.defs, n)[:len(p.defs)+n]
		repeat(p.defs[len(p.defs)-n:], byte(def))
	}
	p.count, c.rows, c.size = p.count+n, c.rows+int64(n), c.size+8*int64(n)
	return p.extend(size)
}

func repeat(to []byte, b byte) {
	to[0] = b
	for n := 1; n < len(to); n *= 2 {
		copy(to[n:], to[:n])
	}
}
