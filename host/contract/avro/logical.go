package avro

import (
	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/sdk"
)

type logicalName struct {
	name string
	on   kind
}

// duration is months, days and milliseconds, which do not add up to one number.
var duration = sdk.Type{Kind: sdk.TypeStruct, Fields: []sdk.Column{
	{Name: "months", Type: sdk.Type{Kind: sdk.TypeInt64}},
	{Name: "days", Type: sdk.Type{Kind: sdk.TypeInt64}},
	{Name: "milliseconds", Type: sdk.Type{Kind: sdk.TypeInt64}},
}}

var logicalTypes = map[logicalName]sdk.Type{
	{"decimal", kindBytes}:               {Kind: sdk.TypeDecimal},
	{"decimal", kindFixed}:               {Kind: sdk.TypeDecimal},
	{"big-decimal", kindBytes}:           derive.AnyDecimal,
	{"uuid", kindString}:                 {Kind: sdk.TypeUUID},
	{"uuid", kindFixed}:                  {Kind: sdk.TypeUUID},
	{"duration", kindFixed}:              duration,
	{"date", kindInt}:                    {Kind: sdk.TypeDate},
	{"time-millis", kindInt}:             {Kind: sdk.TypeTime, Unit: sdk.Milliseconds},
	{"time-micros", kindLong}:            {Kind: sdk.TypeTime, Unit: sdk.Microseconds},
	{"timestamp-millis", kindLong}:       derive.Timestamp(sdk.Milliseconds, false),
	{"timestamp-micros", kindLong}:       derive.Timestamp(sdk.Microseconds, false),
	{"timestamp-nanos", kindLong}:        derive.Timestamp(sdk.Nanoseconds, false),
	{"local-timestamp-millis", kindLong}: derive.Timestamp(sdk.Milliseconds, true),
	{"local-timestamp-micros", kindLong}: derive.Timestamp(sdk.Microseconds, true),
	{"local-timestamp-nanos", kindLong}:  derive.Timestamp(sdk.Nanoseconds, true),
}

var fixedSizes = map[string]int{"uuid": 16, "duration": 12}

// annotate ignores a logical type that is unknown or does not fit, as the specification asks.
func (s *Schema) annotate(a attributes) {
	name := a.text("logicalType")
	logical, known := logicalTypes[logicalName{name, s.kind}]
	if size, sized := fixedSizes[name]; known && (s.kind != kindFixed || !sized || size == s.size) {
		s.logical, s.precision, s.scale = logical, a.number("precision", 0), a.number("scale", 0)
		return
	}
	if _, known := derive.Connect(a.text("connect.name"), 0, 0); known {
		params := asAttributes(a["connect.parameters"])
		s.connect, s.precision, s.scale = a.text("connect.name"), params.number("connect.decimal.precision", 0), params.number("scale", 0)
	}
}

// with returns s with the logical type that stands beside it, unless it has its
// own. Many schemas have it on the field, also where the field is optional.
func (s *Schema) with(a attributes) *Schema {
	if s.kind == kindRecord || s.meansMore() {
		return s
	}
	annotated := *s
	if s.kind != kindUnion {
		annotated.annotate(a)
	}
	annotated.branches = nil
	for _, b := range s.branches {
		annotated.branches = append(annotated.branches, b.with(a))
	}
	return &annotated
}

func (s *Schema) meansMore() bool { return s.logical.Kind != "" || s.connect != "" }

// isBigDecimal reports that each value brings its own scale.
func (s *Schema) isBigDecimal() bool { return s.logical.Precision != 0 }
