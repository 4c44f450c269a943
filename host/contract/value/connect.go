package value

import (
	"encoding/base64"
	"strconv"

	"github.com/twg-io/twg/sdk"
)

// The names of Kafka Connect's and Debezium's decimals.
const (
	ConnectDecimal       = "org.apache.kafka.connect.data.Decimal"
	VariableScaleDecimal = "io.debezium.data.VariableScaleDecimal"
)

var connectTimes = map[string]func(*Tree, int64){
	"io.debezium.time.Date":           (*Tree).Date,
	"io.debezium.time.Time":           func(t *Tree, n int64) { t.Time(n, sdk.Milliseconds) },
	"io.debezium.time.MicroTime":      func(t *Tree, n int64) { t.Time(n, sdk.Microseconds) },
	"io.debezium.time.NanoTime":       func(t *Tree, n int64) { t.Time(n, sdk.Nanoseconds) },
	"io.debezium.time.Timestamp":      func(t *Tree, n int64) { t.Timestamp(n, sdk.Milliseconds, true) },
	"io.debezium.time.MicroTimestamp": func(t *Tree, n int64) { t.Timestamp(n, sdk.Microseconds, true) },
	"io.debezium.time.NanoTimestamp":  func(t *Tree, n int64) { t.Timestamp(n, sdk.Nanoseconds, true) },

	"org.apache.kafka.connect.data.Date":      (*Tree).Date,
	"org.apache.kafka.connect.data.Time":      func(t *Tree, n int64) { t.Time(n, sdk.Milliseconds) },
	"org.apache.kafka.connect.data.Timestamp": func(t *Tree, n int64) { t.Timestamp(n, sdk.Milliseconds, false) },
}

// Connect gives the value that was finished last the meaning of a logical type of
// Kafka Connect. An unknown name, or a value that does not fit it, changes nothing.
func (t *Tree) Connect(name string, scale int) {
	v := Value(t.nodes[t.last:])
	switch name {
	case "":
	case ConnectDecimal:
		t.replaceByDecimal(v, scale)
	case VariableScaleDecimal:
		if scale, err := strconv.Atoi(v.Field("scale").Text()); err == nil {
			t.replaceByDecimal(v.Field("value"), scale)
		}
	case "io.debezium.data.Json":
		v[0].untyped = v.Kind() == String
	default:
		if add := connectTimes[name]; add != nil {
			t.replaceByTime(v, add)
		}
	}
}

func (t *Tree) replaceByTime(v Value, add func(*Tree, int64)) {
	if n, ok := v.Int(); ok {
		t.dropLast()
		add(t, n)
	}
}

// Int is a Number that is spelled as an integer and fits.
func (v Value) Int() (int64, bool) {
	if v.Kind() != Number {
		return 0, false
	}
	if n, scale, ok := v.Small(); ok {
		return n, scale == 0
	}
	n, err := strconv.ParseInt(v.Text(), 10, 64)
	return n, err == nil
}

func (t *Tree) replaceByDecimal(v Value, scale int) {
	if b, ok := v.binary(); ok && len(b) > 0 {
		t.dropLast()
		t.Decimal(b, scale)
	}
}

func (v Value) binary() ([]byte, bool) {
	if v.Kind() == String {
		b, err := base64.StdEncoding.DecodeString(v.Text())
		return b, err == nil
	}
	return []byte(v.Text()), v.Kind() == Bytes
}

func (t *Tree) dropLast() { t.name, t.nodes = t.nodes[t.last].name, t.nodes[:t.last] }

// Copy adds a value of another tree.
func (t *Tree) Copy(v Value) {
	t.add(v[0])
	t.nodes = append(t.nodes, v[1:]...)
}

// Wrapped reports that v has the fields schema and payload, and no other: a table may have such columns too.
func (v Value) Wrapped() bool {
	schema, payload := v.Field("schema"), v.Field("payload")
	return schema != nil && payload != nil && len(v) == 1+len(schema)+len(payload)
}

// Described adds the payload of Kafka Connect's JSON, with the logical types that
// the schema beside it names.
func (t *Tree) Described(payload, schema Value) {
	if payload.Kind() < List || schema.Kind() != Object {
		t.Copy(payload)
	} else {
		t.describedMembers(payload, schema)
	}
	scale, _ := strconv.Atoi(schema.Field("parameters").Field("scale").textOr("0"))
	t.Connect(schema.Field("name").Text(), scale)
}

func (v Value) textOr(otherwise string) string {
	if v == nil {
		return otherwise
	}
	return v.Text()
}

func (t *Tree) describedMembers(payload, schema Value) {
	each, fields := schema.Field("items"), map[string]Value{}
	if each == nil {
		each = schema.Field("values")
	}
	for f := range schema.Field("fields").Members() {
		fields[f.Field("field").Text()] = f
	}
	at := t.begin(payload.Kind())
	for m := range payload.Members() {
		if t.name = m.Name(); each != nil {
			t.Described(m, each)
		} else {
			t.Described(m, fields[m.Name()])
		}
	}
	t.End(at)
}
