package encode

import (
	"fmt"
	"unicode/utf8"
	"unsafe"
)

// cell is one value. Its column's type says which member counts.
type cell struct {
	null  bool
	utf8  bool  // s is known to be valid
	n     int64 // also a bool
	f     float64
	s     string // also bytes
	items []cell // of an array or a struct
}

// setBytes does not copy b, which must stay as it is until the row is encoded.
func (c *cell) setBytes(b []byte) { c.null, c.s = b == nil, unsafe.String(unsafe.SliceData(b), len(b)) }

func textCell(s string) cell { return cell{s: s, utf8: utf8.ValidString(s)} }

// Misfit is a value that its column cannot hold.
type Misfit struct{ Column, Problem string }

func (m *Misfit) Error() string { return "column " + m.Column + " " + m.Problem }

const lacksValue = "is NOT NULL and has no value"

// plain reports that c is a single value that needs no check.
func (f *field) plain(c *cell) bool {
	return !c.null && !f.nested && (!f.text || c.utf8) && c.n<<f.spareBits>>f.spareBits == c.n
}

// check finds what neither encoding can write.
func (f *field) check(c *cell) error {
	switch {
	case c.null && f.NotNull:
		return &Misfit{f.Name, lacksValue}
	case c.n<<f.spareBits>>f.spareBits != c.n:
		return &Misfit{f.Name, fmt.Sprintf("is %s, too small for %d", f.Type, c.n)}
	case f.text && !c.utf8 && !utf8.ValidString(c.s):
		return &Misfit{f.Name, "is STRING, and the value is not UTF-8"}
	}
	return nil
}
