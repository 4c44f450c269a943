package avro

import (
	"errors"
	"fmt"
	"math"

	"github.com/twg-io/twg/host/contract/value"
)

// freeItems is how many more items than bytes a record may have. Nulls and empty
// records take no room, so a few bytes could claim any number of them.
const freeItems = 10_000

// Name is the full name of the record in b, which s has written.
func (s *Schema) Name(b []byte) string {
	if s.kind == kindUnion {
		in := input{rest: b}
		if i, ok := in.index("branch", len(s.branches)); ok {
			return s.branches[i].name
		}
	}
	return s.name
}

// Decode adds the value in b to t. It must fill all of b.
func (s *Schema) Decode(t *value.Tree, b []byte) error {
	d := decoder{input: input{rest: b}, tree: t, itemsLeft: int64(len(b)) + freeItems}
	if d.value(s, 0); len(d.rest) > 0 {
		return fmt.Errorf("%d bytes are left over, so the record has another schema or framing", len(d.rest))
	}
	return d.err
}

type decoder struct {
	input
	tree      *value.Tree
	itemsLeft int64
	// tagged says that the next record gets a typeField.
	tagged bool
}

func (d *decoder) value(s *Schema, depth int) {
	switch {
	case s.kind < kindRecord:
		d.scalar(s)
	case s.kind == kindUnion:
		d.branch(s, depth)
	case depth >= value.MaxDepth:
		d.fail(value.ErrTooDeep)
	case s.kind == kindRecord:
		d.record(s, depth+1)
	case s.kind == kindArray:
		d.blocks(d.tree.BeginList(), s, depth+1)
	default:
		d.blocks(d.tree.BeginObject(), s, depth+1)
	}
	if d.tree.Full() {
		d.fail(value.ErrTooLarge)
	}
	if s.connect != "" && d.err == nil {
		d.tree.Connect(s.connect, s.scale)
	}
}

// typeField tells the records of a union apart, which can have the same fields.
const typeField = "_twg_type"

// branch leaves the outermost record as it is: contracts are chosen by its name.
func (d *decoder) branch(union *Schema, depth int) {
	if i, ok := d.index("branch", len(union.branches)); ok {
		d.tagged = depth > 0 && union.severalRecords && union.branches[i].kind == kindRecord
		d.value(union.branches[i], depth)
	}
}

func (d *decoder) record(s *Schema, depth int) {
	at := d.tree.BeginObject()
	if d.tagged || s.tagged && depth > 1 {
		d.tagged = false
		d.tree.Name(typeField)
		d.tree.String(s.name)
	}
	for i := range s.fields {
		if d.field(&s.fields[i], depth); d.err != nil {
			d.err = inField(s.fields[i].name, d.err)
			return
		}
	}
	d.tree.End(at)
}

func (d *decoder) field(f *field, depth int) {
	d.tree.Name(f.name)
	if f.filler == nil {
		d.value(f.schema, depth)
		return
	}
	rest := d.rest
	d.rest = f.filler
	d.itemsLeft += int64(len(f.filler))
	if d.value(f.schema, depth); d.err == nil {
		d.rest = rest
		d.tree.Assume(f.assumed)
	}
}

func (d *decoder) blocks(at int, s *Schema, depth int) {
	for count := d.blockCount(); count > 0; count = d.blockCount() {
		for ; count > 0 && d.err == nil; count-- {
			if s.kind == kindMap {
				d.tree.Name(string(d.bytes()))
			}
			d.value(s.items, depth)
		}
	}
	d.tree.End(at)
}

func (d *decoder) blockCount() int64 {
	count := d.long()
	if count < 0 {
		count = -max(count, -math.MaxInt64)
		d.long() // the block's size, for those who skip it
	}
	if count > d.itemsLeft {
		d.fail(errors.New("an array or map claims more items than the record can hold"))
		return 0
	}
	d.itemsLeft -= count
	return count
}
