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
		switch f, c := &fields[i], &row[fields[i].index]; { // the usual cases spare two calls
		case f.wire == protowire.BytesType && f.plain(c):
			dst = appendText(f.appendTag(dst), c.s)
		case f.wire == protowire.VarintType && f.plain(c):
			dst = binary.AppendUvarint(f.appendTag(dst), uint64(c.n))
		default:
			dst, err = f.appendProto(dst, c)
		}
	}
	return dst, err
}

// appendProto writes zeros too, because an absent field is NULL.
func (f *field) appendProto(dst []byte, c *cell) ([]byte, error) {
	if err := f.check(c); err != nil || c.null {
		return dst, err
	}
	if f.Type.Kind == delta.Array {
		return f.members[0].appendRepeated(dst, c.items)
	}
	switch dst = f.appendTag(dst); {
	case f.wire == protowire.VarintType:
		return binary.AppendUvarint(dst, uint64(c.n)), nil
	case f.wire == protowire.Fixed32Type:
		return protowire.AppendFixed32(dst, math.Float32bits(float32(c.f))), nil
	case f.wire == protowire.Fixed64Type:
		return protowire.AppendFixed64(dst, math.Float64bits(c.f)), nil
	case f.Type.Kind == delta.Struct:
		return appendNested(dst, f.members, c.items)
	}
	return appendText(dst, c.s), nil
}

func (f *field) appendTag(dst []byte) []byte { return binary.AppendUvarint(dst, f.tag) }

func appendText(dst []byte, s string) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(s))), s...)
}

func wireType(k delta.Kind) protowire.Type {
	switch {
	case k == delta.Boolean || k.Bits() > 0:
		return protowire.VarintType
	case k == delta.Float:
		return protowire.Fixed32Type
	case k == delta.Double:
		return protowire.Fixed64Type
	}
	return protowire.BytesType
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
	out, err := appendMessage(append(dst, 0), fields, row)
	return setLength(out, len(dst)+1), err
}

// setLength puts the length of b[start:] into the byte before it, which is mostly enough.
func setLength(b []byte, start int) []byte {
	size := len(b) - start
	if size >= 0x80 {
		return slices.Replace(b, start-1, start, binary.AppendUvarint(make([]byte, 0, binary.MaxVarintLen64), uint64(size))...)
	}
	b[start-1] = byte(size)
	return b
}
