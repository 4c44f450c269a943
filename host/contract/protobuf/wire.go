package protobuf

import (
	"cmp"
	"errors"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/host/contract/value"
)

var errMalformed = errors.New("the bytes are no Protobuf message, or it is cut short")

// cell is one occurrence of a field on the wire.
type cell struct {
	// field is an index in the message's fields. For an unknown field it is their
	// count plus its number.
	field int32
	wire  protowire.Type
	n     uint64
	b     []byte
}

// cells are those of one message, ordered by field.
type cells []cell

// cut splits off the cells of a field, if they come first.
func (cs cells) cut(field int32) (own, rest cells) {
	n := 0
	for n < len(cs) && cs[n].field == field {
		n++
	}
	return cs[:n], cs[n:]
}

// last is the value of a scalar field.
func (cs cells) last(field int32) cell {
	for _, c := range slices.Backward(cs) {
		if c.field == field {
			return c
		}
	}
	return cell{}
}

// read takes the value of c from the start of b, and returns the rest.
func (c *cell) read(number protowire.Number, b []byte) ([]byte, error) {
	size := -1
	switch c.wire {
	case protowire.VarintType:
		c.n, size = protowire.ConsumeVarint(b)
	case protowire.Fixed64Type:
		c.n, size = protowire.ConsumeFixed64(b)
	case protowire.Fixed32Type:
		var n uint32
		n, size = protowire.ConsumeFixed32(b)
		c.n = uint64(n)
	case protowire.BytesType:
		c.b, size = protowire.ConsumeBytes(b)
	case protowire.StartGroupType:
		c.b, size = protowire.ConsumeGroup(number, b)
	}
	if size < 0 {
		return nil, errMalformed
	}
	return b[size:], nil
}

// split puts the cells of a message on the stack. A message that occurs several
// times is the concatenation of those parts.
func (d *Decoder) split(m *Message, parts cells) (cells, error) {
	start := len(d.stack)
	for _, part := range parts {
		for b := part.b; len(b) > 0; {
			var err error
			if b, err = d.push(m, b); err != nil {
				return nil, err
			}
		}
	}
	own := m.settleOneofs(d.stack[start:])
	slices.SortStableFunc(own, func(a, b cell) int { return cmp.Compare(a.field, b.field) })
	return own, nil
}

func (d *Decoder) push(m *Message, b []byte) ([]byte, error) {
	number, wire, size := protowire.ConsumeTag(b)
	i, known := m.byNumber[number]
	switch {
	case size < 0 || number > protowire.MaxValidNumber:
		return nil, errMalformed
	case len(d.stack) >= value.MaxValues:
		return nil, value.ErrTooLarge
	case !known:
		i = int32(len(m.fields)) + int32(number)
	case !m.fields[i].takes(wire):
		return nil, inField(m.fields[i].name, errors.New("it was written as another type than the schema says"))
	}
	d.stack = append(d.stack, cell{field: i, wire: wire})
	return d.stack[len(d.stack)-1].read(number, b[size:])
}

func (f *field) takes(wire protowire.Type) bool {
	return wire == wireTypes[f.kind] || wire == protowire.BytesType && f.repeated && f.message == nil
}

// settleOneofs drops what a later member of the same oneof has replaced.
func (m *Message) settleOneofs(cs cells) cells {
	if m.oneofs == 0 {
		return cs
	}
	const open, closed = 0, -1
	winners, kept := make([]int32, m.oneofs), len(cs)
	for _, c := range slices.Backward(cs) {
		if int(c.field) < len(m.fields) && m.fields[c.field].oneof > 0 {
			winner := &winners[m.fields[c.field].oneof-1]
			if *winner != open && *winner != c.field+1 {
				*winner = closed
				continue
			}
			*winner = c.field + 1
		}
		kept--
		cs[kept] = c
	}
	return cs[kept:]
}
