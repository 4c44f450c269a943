package protobuf

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/sdk"
)

// wellKnown is a message that stands for a simpler value.
type wellKnown struct {
	// kinds are those of its fields: a schema can give the name to something else.
	kinds string
	read  reading
	// column has no kind for a wrapper, which has the type of its field.
	column sdk.Type
}

var wellKnowns = map[protoreflect.FullName]*wellKnown{
	"google.protobuf.Timestamp": {"int64 int32", readTimestamp, derive.Timestamp(sdk.Nanoseconds, false)},
	"google.protobuf.Duration":  {"int64 int32", readDuration, derive.Decimal(21, 9)},
	"google.protobuf.Struct":    {"message", unwrap, derive.JSON},
	"google.protobuf.ListValue": {"message", unwrap, derive.JSON},
	"google.protobuf.Value":     {"enum double string bool message message", readValue, derive.JSON},
	"google.type.Date":          {"int32 int32 int32", readDate, sdk.Type{Kind: sdk.TypeDate}},
	"google.type.TimeOfDay":     {"int32 int32 int32 int32", readTime, sdk.Type{Kind: sdk.TypeTime}},
	"google.type.Decimal":       {"string", readDecimalText, derive.AnyDecimal},
	"confluent.type.Decimal":    {"bytes uint32 int32", readDecimal, derive.AnyDecimal},

	"google.protobuf.FieldMask":   {kinds: "string", read: unwrap},
	"google.protobuf.BoolValue":   {kinds: "bool", read: unwrap},
	"google.protobuf.Int32Value":  {kinds: "int32", read: unwrap},
	"google.protobuf.Int64Value":  {kinds: "int64", read: unwrap},
	"google.protobuf.UInt32Value": {kinds: "uint32", read: unwrap},
	"google.protobuf.UInt64Value": {kinds: "uint64", read: unwrap},
	"google.protobuf.FloatValue":  {kinds: "float", read: unwrap},
	"google.protobuf.DoubleValue": {kinds: "double", read: unwrap},
	"google.protobuf.StringValue": {kinds: "string", read: unwrap},
	"google.protobuf.BytesValue":  {kinds: "bytes", read: unwrap},
}

func recognize(desc protoreflect.MessageDescriptor) *wellKnown {
	var kinds []string
	for i := range desc.Fields().Len() {
		kinds = append(kinds, desc.Fields().Get(i).Kind().String())
	}
	if known := wellKnowns[desc.FullName()]; known != nil && known.kinds == strings.Join(kinds, " ") {
		return known
	}
	return nil
}

func unwrap(d *Decoder, m *Message, cs cells) error {
	own, _ := cs.cut(0)
	return d.field(&m.fields[0], own)
}

func readValue(d *Decoder, m *Message, cs cells) error {
	if len(cs) == 0 || cs[0].field == 0 || int(cs[0].field) >= len(m.fields) {
		d.tree.Null()
		return nil
	}
	own, _ := cs.cut(cs[0].field)
	return d.field(&m.fields[cs[0].field], own)
}

func readTimestamp(d *Decoder, _ *Message, cs cells) error {
	seconds, nanos := cs.last(0).n, cs.last(1).n
	if nanos >= 1e9 {
		return errors.New("the nanos of a Timestamp are out of range")
	}
	d.tree.Instant(int64(seconds), int64(nanos))
	return nil
}

// readDuration adds a number of seconds.
func readDuration(d *Decoder, _ *Message, cs cells) error {
	sign, seconds, nanos := "", int64(cs.last(0).n), int64(cs.last(1).n)
	if seconds < 0 || nanos < 0 {
		sign, seconds, nanos = "-", -seconds, -nanos
	}
	if seconds < 0 || nanos < 0 || nanos >= 1e9 {
		return errors.New("the seconds and nanos of a Duration do not fit each other")
	}
	return d.tree.JSON(fmt.Appendf(nil, "%s%d.%09d", sign, seconds, nanos))
}

func readDate(d *Decoder, _ *Message, cs cells) error {
	year, month, day := cs.last(0).n, cs.last(1).n, cs.last(2).n
	t := time.Date(int(year), time.Month(month), int(day), 0, 0, 0, 0, time.UTC)
	if year < 1 || year > 9999 || uint64(t.Month()) != month || uint64(t.Day()) != day {
		// A birthday without a year is a valid Date. Only a date column refuses it.
		d.tree.String(fmt.Sprintf("%04d-%02d-%02d", int64(year), int64(month), int64(day)))
	} else {
		d.tree.Date(t.Unix() / (24 * 60 * 60))
	}
	return nil
}

func readTime(d *Decoder, _ *Message, cs cells) error {
	hours, minutes, seconds, nanos := cs.last(0).n, cs.last(1).n, cs.last(2).n, cs.last(3).n
	if hours > 24 || minutes > 59 || seconds > 60 || nanos >= 1e9 {
		return errors.New("a TimeOfDay is out of range")
	}
	d.tree.Time(int64(((hours*60+minutes)*60+seconds)*1e9+nanos), sdk.Nanoseconds)
	return nil
}

func readDecimal(d *Decoder, _ *Message, cs cells) error {
	unscaled := cs.last(0).b
	if len(unscaled) == 0 {
		unscaled = []byte{0}
	}
	d.tree.Decimal(unscaled, int(int32(cs.last(2).n)))
	return nil
}

var decimalText = regexp.MustCompile(`^(?:\+|(-))?0*(\d*)(?:\.|(\.\d+))?([eE][-+]?\d+)?$`)

// readDecimalText respells what Google allows and JSON does not, such as +.5 and 007.
func readDecimalText(d *Decoder, _ *Message, cs cells) error {
	text := cmp.Or(string(cs.last(0).b), "0")
	mantissa, _, _ := strings.Cut(strings.ToLower(text), "e")
	if part := decimalText.FindStringSubmatch(text); part != nil && strings.ContainsAny(mantissa, "0123456789") {
		d.tree.String(part[1] + cmp.Or(part[2], "0") + part[3] + part[4])
	} else {
		d.tree.Text(cs.last(0).b)
	}
	return nil
}
