package value

import (
	"strings"

	"github.com/twg-io/twg/sdk"
)

// Extended returns the scalar that v stands for in MongoDB's Extended JSON, version 1 or 2, and otherwise v.
// It may reset t to hold the result.
func (t *Tree) Extended(v Value) Value {
	if v.Kind() != Object || len(v) < 2 || !strings.HasPrefix(v[1].name, "$") {
		return v
	}
	if t.Reset(); !t.extended(v) {
		return v
	}
	return t.Root()
}

func (t *Tree) extended(v Value) bool {
	switch name, inner := v[1].name, v[1:]; {
	case name == "$date":
		return t.extendedDate(inner)
	case len(v) == 3:
		return t.extendedBinary(v.Field("$binary"), v.Field("$type"))
	case len(v) == 4:
		inner = v.Field("$binary")
		return t.extendedBinary(inner.Field("base64"), inner.Field("subType"))
	default:
		return len(v) == 2 && inner.Kind() == String && t.extendedText(name, inner.Text())
	}
}

func (t *Tree) extendedText(name, text string) bool {
	switch name {
	case "$oid", "$uuid":
		t.String(text)
	case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal":
		if !t.Number(text) { // NaN and the infinities
			t.String(text)
		}
	}
	return len(t.nodes) > 0
}

// extendedDate takes all the nodes of the object's members.
func (t *Tree) extendedDate(v Value) bool {
	switch {
	case len(v) == 1:
		t.Copy(v)
	case len(v) != 2 || v.Kind() != Object || v[0].n != 2 || !t.Number(v.Field("$numberLong").Text()):
		return false
	}
	t.replaceByTime(t.Root(), func(t *Tree, ms int64) { t.Timestamp(ms, sdk.Milliseconds, false) })
	return t.Root().Kind() == Timestamp || t.Root().Kind() == String
}

// extendedBinary leaves a legacy UUID in base64, which no uuid column takes: the order of its bytes depends on the driver.
func (t *Tree) extendedBinary(data, subtype Value) bool {
	switch b, ok := data.binary(); {
	case !ok:
	case subtype.Text() == "00":
		t.Bytes(b)
	case subtype.Text() == "03":
		t.Copy(data)
	case subtype.Text() == "04":
		t.UUID(b)
	}
	return len(t.nodes) > 0
}
