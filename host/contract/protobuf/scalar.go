package protobuf

import (
	"errors"
	"math"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/twg-io/twg/host/contract/value"
)

// wireTypes has the varint, which is zero, for all other kinds.
var wireTypes = [protoreflect.Sint64Kind + 1]protowire.Type{
	protoreflect.FloatKind: protowire.Fixed32Type, protoreflect.Fixed32Kind: protowire.Fixed32Type, protoreflect.Sfixed32Kind: protowire.Fixed32Type,
	protoreflect.DoubleKind: protowire.Fixed64Type, protoreflect.Fixed64Kind: protowire.Fixed64Type, protoreflect.Sfixed64Kind: protowire.Fixed64Type,
	protoreflect.StringKind: protowire.BytesType, protoreflect.BytesKind: protowire.BytesType, protoreflect.MessageKind: protowire.BytesType,
	protoreflect.GroupKind: protowire.StartGroupType,
}

func (d *Decoder) scalar(f *field, c cell) error {
	if d.tree.Full() {
		return value.ErrTooLarge
	}
	if f.retyped {
		d.tree.Retyped(c.b, f.kind == protoreflect.StringKind)
		return nil
	}
	switch f.kind {
	case protoreflect.BoolKind:
		d.tree.Bool(c.n != 0)
	case protoreflect.FloatKind:
		d.tree.Float32(math.Float32frombits(uint32(c.n)))
	case protoreflect.DoubleKind:
		d.tree.Float64(math.Float64frombits(c.n))
	case protoreflect.StringKind:
		d.tree.Text(c.b)
	case protoreflect.BytesKind:
		d.tree.Bytes(c.b)
	case protoreflect.EnumKind:
		return d.enum(f.desc.Enum(), signed(f.kind, c.n))
	case protoreflect.Uint32Kind, protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		d.tree.Uint(c.n)
	default:
		d.tree.Int(signed(f.kind, c.n))
	}
	return nil
}

// signed does not cut a number that is too wide for its kind, as Protobuf's
// libraries do: the column refuses it, or is wide enough.
func signed(kind protoreflect.Kind, n uint64) int64 {
	switch kind {
	case protoreflect.Sint32Kind, protoreflect.Sint64Kind:
		return protowire.DecodeZigZag(n)
	case protoreflect.Sfixed32Kind:
		return int64(int32(n))
	}
	return int64(n)
}

// enum adds the value's name, or its number as text if the schema has none.
func (d *Decoder) enum(desc protoreflect.EnumDescriptor, n int64) error {
	if n != int64(int32(n)) {
		return errors.New("the number of an enum has more than 32 bits")
	}
	if v := desc.Values().ByNumber(protoreflect.EnumNumber(n)); v != nil {
		d.tree.String(string(v.Name()))
	} else {
		d.tree.String(strconv.FormatInt(n, 10))
	}
	return nil
}

func keyText(kind protoreflect.Kind, c cell) string {
	switch kind {
	case protoreflect.StringKind, protoreflect.BytesKind:
		return string(c.b)
	case protoreflect.BoolKind:
		return strconv.FormatBool(c.n != 0)
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return strconv.FormatUint(c.n, 10)
	}
	return strconv.FormatInt(signed(kind, c.n), 10)
}

// defaultCell is a scalar field's default as the wire would have it.
func defaultCell(desc protoreflect.FieldDescriptor) cell {
	preset := desc.Default()
	switch v := preset.Interface().(type) {
	case bool:
		return cell{n: protowire.EncodeBool(v)}
	case float32:
		return cell{n: uint64(math.Float32bits(v))}
	case float64:
		return cell{n: math.Float64bits(v)}
	case string:
		return cell{b: []byte(v)}
	case []byte:
		return cell{b: v}
	case protoreflect.EnumNumber:
		return cell{n: uint64(v)}
	case uint32, uint64:
		return cell{n: preset.Uint()}
	}
	if kind := desc.Kind(); kind == protoreflect.Sint32Kind || kind == protoreflect.Sint64Kind {
		return cell{n: protowire.EncodeZigZag(preset.Int())}
	}
	return cell{n: uint64(preset.Int())}
}
