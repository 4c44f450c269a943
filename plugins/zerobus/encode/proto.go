package encode

import (
	"encoding/binary"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

func (f *field) number() protowire.Number { return protowire.Number(f.Position + 1) }

func appendMessage(dst []byte, fields []field, row []cell) (_ []byte, err error) {
	for i := 0; i < len(fields) && err == nil; i++ {
		dst, err = fields[i].appendProto(dst, &row[fields[i].index])
	}
	return dst, err
}

// appendProto writes zeros too, because an absent field is NULL.
func (f *field) appendProto(dst []byte, c *cell) ([]byte, error) {
	if err := f.check(c); err != nil || c.null {
		return dst, err
	}
	tag := func(t protowire.Type) []byte { return protowire.AppendTag(dst, f.number(), t) }
	switch f.Type.Kind {
	case delta.Array:
		return f.members[0].appendRepeated(dst, c.items)
	case delta.Struct:
		return appendNested(tag(protowire.BytesType), f.members, c.items)
	case delta.Float:
		return protowire.AppendFixed32(tag(protowire.Fixed32Type), math.Float32bits(float32(c.f))), nil
	case delta.Double:
		return protowire.AppendFixed64(tag(protowire.Fixed64Type), math.Float64bits(c.f)), nil
	case delta.String, delta.Binary, delta.Decimal, delta.Variant:
		return protowire.AppendString(tag(protowire.BytesType), c.s), nil
	}
	return protowire.AppendVarint(tag(protowire.VarintType), uint64(c.n)), nil
}

func (f *field) appendRepeated(dst []byte, items []cell) (_ []byte, err error) {
	for i := 0; i < len(items) && err == nil; i++ {
		if items[i].null {
			return dst, &Misfit{f.Name, `has a null element, which needs encoding = "json"`}
		}
		dst, err = f.appendProto(dst, &items[i])
	}
	return dst, err
}

func appendNested(dst []byte, fields []field, row []cell) ([]byte, error) {
	start := len(dst)
	dst, err := appendMessage(dst, fields, row)
	var length [binary.MaxVarintLen64]byte
	return slices.Insert(dst, start, protowire.AppendVarint(length[:0], uint64(len(dst)-start))...), err
}
