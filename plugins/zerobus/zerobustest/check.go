package zerobustest

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

var protoKinds = map[delta.Kind]protoreflect.Kind{
	delta.Boolean: protoreflect.BoolKind, delta.Float: protoreflect.FloatKind, delta.Double: protoreflect.DoubleKind,
	delta.Byte: protoreflect.Int32Kind, delta.Short: protoreflect.Int32Kind, delta.Int: protoreflect.Int32Kind, delta.Date: protoreflect.Int32Kind,
	delta.Long: protoreflect.Int64Kind, delta.Timestamp: protoreflect.Int64Kind, delta.TimestampNTZ: protoreflect.Int64Kind,
	delta.String: protoreflect.StringKind, delta.Decimal: protoreflect.StringKind, delta.Variant: protoreflect.StringKind,
	delta.Binary: protoreflect.BytesKind, delta.Struct: protoreflect.MessageKind,
}

// matchMessage demands both name and number, as it is not known which the service goes by.
func matchMessage(m protoreflect.MessageDescriptor, columns []delta.Column) error {
	matched := 0
	for _, c := range columns {
		f := m.Fields().ByName(protoreflect.Name(c.Name))
		if f == nil && !c.NotNull {
			continue
		}
		if matched++; f == nil || int(f.Number()) != c.Position+1 || !matchField(f, c.Type) || c.NotNull && f.Cardinality() == protoreflect.Optional {
			return fmt.Errorf("no field matches column %s", c.Name)
		}
	}
	if matched < m.Fields().Len() {
		return errors.New("a field has no column")
	}
	return nil
}

func matchField(f protoreflect.FieldDescriptor, t delta.Type) bool {
	switch {
	case f.IsMap() != (t.Kind == delta.Map) || f.IsList() != (t.Kind == delta.Array):
		return false
	case f.IsMap():
		return matchField(f.MapKey(), *t.Key) && matchField(f.MapValue(), *t.Elem)
	case f.IsList():
		t = *t.Elem
	}
	return f.Kind() == protoKinds[t.Kind] && (t.Kind != delta.Struct || matchMessage(f.Message(), t.Fields) == nil)
}

func checkRow(row object, columns []delta.Column) error {
	for name := range row {
		if !slices.ContainsFunc(columns, func(c delta.Column) bool { return c.Name == name }) {
			return fmt.Errorf("there is no column %.100s", name)
		}
	}
	for _, c := range columns {
		if v := row[c.Name]; v == nil && c.NotNull || !holds(c.Type, v) {
			return fmt.Errorf("column %s needs a value of type %s", c.Name, c.Type)
		}
	}
	return nil
}

// holds coerces nothing.
func holds(t delta.Type, value any) bool {
	isFloat := t.Kind == delta.Float || t.Kind == delta.Double
	switch v := value.(type) {
	case bool:
		return t.Kind == delta.Boolean
	case nonFinite:
		return isFloat
	case json.Number:
		_, err := strconv.ParseInt(string(v), 10, t.Kind.Bits())
		return isFloat || t.Kind.Bits() > 0 && err == nil
	case string:
		return holdsText(t, v)
	case []any:
		return t.Kind == delta.Array && holdsAll(*t.Elem, v)
	case object:
		return t.Kind == delta.Struct && checkRow(v, t.Fields) == nil || t.Kind == delta.Map && holdsAll(*t.Elem, slices.Collect(maps.Values(v)))
	}
	return value == nil
}

func holdsAll(t delta.Type, values []any) bool {
	return !slices.ContainsFunc(values, func(v any) bool { return !holds(t, v) })
}

var decimalText = regexp.MustCompile(`^-?0*(\d*)\.?(\d*)$`)

func holdsText(t delta.Type, text string) bool {
	switch t.Kind {
	case delta.Binary:
		_, err := base64.StdEncoding.DecodeString(text)
		return err == nil
	case delta.Variant:
		return json.Valid([]byte(text))
	case delta.Decimal:
		digits := decimalText.FindStringSubmatch(text)
		return text != "" && digits != nil && len(digits[1]) <= t.Precision-t.Scale && len(digits[2]) <= t.Scale
	}
	return t.Kind == delta.String && utf8.ValidString(text)
}
