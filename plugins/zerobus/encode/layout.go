// Package encode turns records into the rows of a Delta table, as Zerobus takes them.
package encode

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/sdk"
)

// Encoding is a record type of the service.
type Encoding string

const (
	JSON  Encoding = "json"
	Proto Encoding = "proto"
)

// Shape is the columns that the sink has values for.
type Shape struct {
	Columns []sdk.Column
	// Optional is how many columns at the end a table may lack.
	Optional int
}

// Layout encodes rows of one shape for one table. It does not change.
type Layout struct {
	encoding       Encoding
	fields         []field
	takesAnyRecord bool
}

// field is a column of the table that gets values.
type field struct {
	delta.Column
	index   int // of its cell
	from    sdk.Type
	members []field // of a struct; an array has one, for its elements

	// These follow from Type, and spare each value the lookup.
	wire         protowire.Type
	tag          uint64
	text, nested bool
	spareBits    uint // of an int64
}

// Bind compares a shape with a table's columns. Its error lists every difference.
func (s Shape) Bind(columns []delta.Column, e Encoding) (*Layout, error) {
	b := binder{encoding: e}
	fields := b.fields("", s, columns)
	if len(b.diff) > 0 {
		return nil, errors.New(strings.Join(b.diff, "; "))
	}
	return &Layout{e, fields, e == Proto && takesAnyRecord(fields)}, nil
}

type binder struct {
	encoding Encoding
	diff     []string
}

func (b *binder) differs(format string, args ...any) {
	b.diff = append(b.diff, fmt.Sprintf(format, args...))
}

func (b *binder) fields(prefix string, s Shape, columns []delta.Column) (out []field) {
	left := slices.Clone(columns)
	for i, c := range s.Columns {
		if at := delta.Find(left, c.Name); at >= 0 {
			out = append(out, b.field(prefix+c.Name, field{Column: left[at], index: i, from: c.Type}))
			left = slices.Delete(left, at, at+1)
		} else if i < len(s.Columns)-s.Optional {
			b.differs("%s%s %s is missing from the table", prefix, c.Name, natural(c.Type))
		}
	}
	for _, c := range left {
		if c.NotNull {
			b.differs("%s%s is NOT NULL in the table and gets no value", prefix, c.Name)
		}
	}
	return out
}

var identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)

func (b *binder) field(path string, f field) field {
	f.wire, f.spareBits = wireType(f.Type.Kind), uint(64-f.Type.Kind.Bits())%64
	f.tag = protowire.EncodeTag(f.number(), f.wire)
	f.text, f.nested = f.Type.Kind == delta.String, f.Type.Kind == delta.Array || f.Type.Kind == delta.Struct
	switch {
	case !fits(f.from, f.Type):
		b.differs("%s is %s in the table, and %s needs %s", path, f.Type, f.from, natural(f.from))
	case b.encoding == Proto && !identifier.MatchString(f.Name):
		b.differs(`the name %q needs encoding = "json"`, path)
	case b.encoding == Proto && f.Type.Kind == delta.Array && f.Type.Elem.Kind == delta.Array:
		b.differs(`%s is an array of arrays, which needs encoding = "json"`, path)
	case f.Type.Kind == delta.Struct:
		f.members = b.fields(path+".", Shape{Columns: f.from.Fields}, f.Type.Fields)
	case f.Type.Kind == delta.Array:
		element := delta.Column{Name: f.Name, Position: f.Position, Type: *f.Type.Elem}
		f.members = []field{b.field(path+"[]", field{Column: element, from: *f.from.Elem})}
	}
	return f
}

func (l *Layout) append(dst []byte, row []cell) ([]byte, error) {
	if l.encoding == Proto {
		return appendMessage(dst, l.fields, row)
	}
	return appendObject(dst, l.fields, row)
}
