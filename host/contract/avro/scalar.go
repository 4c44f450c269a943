package avro

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/twg-io/twg/sdk"
)

func (d *decoder) scalar(s *Schema) {
	if s.retyped {
		d.tree.Retyped(d.bytes(), s.kind == kindString)
		return
	}
	switch s.kind {
	case kindNull:
		d.tree.Null()
	case kindBoolean:
		d.boolean(d.littleEndian(1))
	case kindInt, kindLong:
		d.integer(s, d.long())
	case kindFloat:
		d.tree.Float32(math.Float32frombits(uint32(d.littleEndian(4))))
	case kindDouble:
		d.tree.Float64(math.Float64frombits(d.littleEndian(8)))
	case kindString:
		d.tree.Text(d.bytes())
	case kindBytes:
		d.binary(s, d.bytes())
	case kindFixed:
		d.binary(s, d.take(int64(s.size)))
	case kindEnum:
		if i, ok := d.index("symbol", len(s.symbols)); ok {
			d.tree.String(s.symbols[i])
		}
	}
}

func (d *decoder) boolean(n uint64) {
	if n > 1 {
		d.fail(fmt.Errorf("%d is no boolean", n))
	}
	d.tree.Bool(n == 1)
}

func (d *decoder) integer(s *Schema, n int64) {
	if s.kind == kindInt && n != int64(int32(n)) {
		d.fail(errors.New("an int has more than 32 bits"))
	}
	switch s.logical.Kind {
	case sdk.TypeDate:
		d.tree.Date(n)
	case sdk.TypeTime:
		d.tree.Time(n, s.logical.Unit)
	case sdk.TypeTimestamp:
		d.tree.Timestamp(n, s.logical.Unit, s.logical.Local)
	default:
		d.tree.Int(n)
	}
}

func (d *decoder) binary(s *Schema, b []byte) {
	switch {
	case d.err != nil:
	case s.isBigDecimal():
		d.bigDecimal(input{rest: b})
	case s.logical.Kind == sdk.TypeDecimal:
		d.tree.Decimal(b, s.scale)
	case s.logical.Kind == sdk.TypeUUID:
		d.tree.UUID(b)
	case s.logical.Kind == duration.Kind:
		d.duration(b)
	default:
		d.tree.Bytes(b)
	}
}

func (d *decoder) bigDecimal(in input) {
	unscaled, scale := in.bytes(), in.long()
	if in.err != nil || len(in.rest) > 0 || scale != int64(int32(scale)) {
		d.fail(errors.New("the bytes are no big-decimal"))
		return
	}
	d.tree.Decimal(unscaled, int(scale))
}

func (d *decoder) duration(b []byte) {
	at := d.tree.BeginObject()
	for i, f := range duration.Fields {
		d.tree.Name(f.Name)
		d.tree.Int(int64(binary.LittleEndian.Uint32(b[4*i:])))
	}
	d.tree.End(at)
}
