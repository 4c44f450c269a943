package protobuf

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/host/contract/value"
)

// keptCells is how much of its stack a decoder keeps for the next record.
const keptCells = 1 << 12

// Decoder is for one goroutine. Its zero value is ready.
type Decoder struct {
	tree  *value.Tree
	stack cells
	depth int
}

// Decode adds the message in b to t.
func (d *Decoder) Decode(t *value.Tree, m *Message, b []byte) error {
	d.tree, d.depth, d.stack = t, 0, append(d.stack[:0], cell{b: b})
	err := d.message(m, d.stack)
	if cap(d.stack) > keptCells {
		d.stack = nil
	}
	return err
}

func (d *Decoder) message(m *Message, parts cells) error {
	if m.known != nil {
		return d.within(m, parts, m.known.read)
	}
	return d.within(m, parts, (*Decoder).object)
}

// reading makes one value of a message's cells.
type reading func(*Decoder, *Message, cells) error

func (d *Decoder) within(m *Message, parts cells, read reading) error {
	if d.tree.Full() {
		return value.ErrTooLarge
	}
	// Each message can add two levels, an object and a list in it.
	if d.depth++; d.depth > value.MaxDepth/2 {
		return fmt.Errorf("the record is nested more than %d messages deep", value.MaxDepth/2)
	}
	start := len(d.stack)
	own, err := d.split(m, parts)
	if err == nil {
		err = read(d, m, own)
	}
	d.stack, d.depth = d.stack[:start], d.depth-1
	return err
}

func (d *Decoder) object(m *Message, rest cells) error {
	at := d.tree.BeginObject()
	for i := range m.fields {
		var own cells
		f := &m.fields[i]
		if own, rest = rest.cut(int32(i)); len(own) == 0 && f.nullable {
			continue
		}
		d.tree.Name(f.name)
		if err := d.field(f, own); err != nil {
			return inField(f.name, err)
		}
		if f.assumed {
			d.tree.Assume(value.Lacking)
		}
	}
	err := d.unknown(m, rest)
	d.tree.End(at)
	return err
}

func (d *Decoder) field(f *field, own cells) error {
	switch {
	case f.required && len(own) == 0:
		return errors.New("it is required and missing")
	case f.isMap:
		return d.items(d.tree.BeginObject(), f, own)
	case f.repeated:
		return d.items(d.tree.BeginList(), f, own)
	case f.message != nil:
		return d.message(f.message, own)
	case len(own) == 0:
		return d.scalar(f, f.preset)
	}
	return d.scalar(f, own[len(own)-1])
}

func (d *Decoder) items(at int, f *field, own cells) (err error) {
	for i := 0; i < len(own) && err == nil; i++ {
		switch {
		case f.isMap:
			err = d.within(f.message, own[i:i+1], (*Decoder).entry)
		case f.message != nil:
			err = d.message(f.message, own[i:i+1])
		case own[i].wire != wireTypes[f.kind]:
			err = d.packed(f, own[i].b)
		default:
			err = d.scalar(f, own[i])
		}
	}
	d.tree.End(at)
	return err
}

func (d *Decoder) packed(f *field, b []byte) (err error) {
	for c := (cell{wire: wireTypes[f.kind]}); len(b) > 0 && err == nil; {
		if b, err = c.read(0, b); err == nil {
			err = d.scalar(f, c)
		}
	}
	return err
}

func (d *Decoder) entry(m *Message, cs cells) error {
	keys, rest := cs.cut(0)
	values, _ := rest.cut(1)
	d.tree.Name(keyText(m.fields[0].kind, keys.last(0)))
	return d.field(&m.fields[1], values)
}

// unknown keeps each field that the schema lacks as a list under its number.
func (d *Decoder) unknown(m *Message, rest cells) error {
	for len(rest) > 0 {
		var own cells
		own, rest = rest.cut(rest[0].field)
		d.tree.Name(strconv.Itoa(int(own[0].field) - len(m.fields)))
		at := d.tree.BeginList()
		for _, c := range own {
			switch {
			case d.tree.Full():
				return value.ErrTooLarge
			case c.wire == protowire.BytesType || c.wire == protowire.StartGroupType:
				d.tree.Bytes(c.b)
			default:
				d.tree.Uint(c.n)
			}
		}
		d.tree.End(at)
	}
	return nil
}

// inField names the fields around a fault, the innermost few if there are many.
func inField(name string, err error) error {
	if strings.Count(err.Error(), ": ") >= 4 {
		return err
	}
	return fmt.Errorf("field %q: %w", name, err)
}
