package config

import (
	"errors"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

var columnAttributes = []attribute[*spec.Column]{
	{"type", cty.String, "", setType},
	{"nullable", cty.Bool, "false", func(c *spec.Column, v cty.Value) error {
		c.Nullable = v.True()
		return nil
	}},
	textAttribute("doc", func(c *spec.Column) *string { return &c.Doc }),
	textAttribute("from", func(c *spec.Column) *string { return &c.From }),
	textAttribute("expr", func(c *spec.Column) *string { return &c.Expr }),
	{"unit", cty.String, "", func(c *spec.Column, v cty.Value) error {
		return oneOf(&c.Unit, v, sdk.Seconds, sdk.Milliseconds, sdk.Microseconds, sdk.Nanoseconds)
	}},
	textAttribute("zone", func(c *spec.Column) *string { return &c.Zone }),
	{"truncate", cty.Bool, "false", func(c *spec.Column, v cty.Value) error {
		c.Truncate = v.True()
		return nil
	}},
	{"default", cty.DynamicPseudoType, "", func(c *spec.Column, v cty.Value) error { return setJSON(&c.Default, v) }},
	{"min", cty.DynamicPseudoType, "", func(c *spec.Column, v cty.Value) error { return setJSON(&c.Min, v) }},
	{"max", cty.DynamicPseudoType, "", func(c *spec.Column, v cty.Value) error { return setJSON(&c.Max, v) }},
	{"accepted", cty.DynamicPseudoType, "", setAccepted},
	textAttribute("pattern", func(c *spec.Column) *string { return &c.Pattern }),
}

func (d *decoder) addColumn(c *Contract, b *hclsyntax.Block) {
	// A column without a usable type stays json, so that the rest can be checked.
	column := spec.Column{Column: sdk.Column{Name: d.labels(b, "name")[0], Type: sdk.Type{Kind: sdk.TypeJSON}}}
	if d.addPart(c, part{"column", column.Name}, decodeBlock(d, b, columnAttributes, &column, "type")) {
		c.Columns = append(c.Columns, column)
	}
}

func setType(c *spec.Column, v cty.Value) error {
	t, err := spec.ParseType(v.AsString())
	if err != nil {
		return errors.New(guessType(v.AsString()) + sentence(err.Error()))
	}
	c.Type = t
	return nil
}

var plainTypes = strings.Fields("bool int32 int64 float32 float64 string bytes date time timestamp uuid json")

// foreignTypes are what SQL, Avro and JSON Schema call our types.
var foreignTypes = map[string]string{
	"boolean": "bool", "int": "int64", "integer": "int64", "long": "int64", "bigint": "int64", "smallint": "int32",
	"float": "float64", "double": "float64", "real": "float32", "number": "float64", "numeric": "decimal(18,2)",
	"text": "string", "varchar": "string", "bytea": "bytes", "binary": "bytes",
	"datetime": "timestamp", "timestamptz": "timestamp", "jsonb": "json", "object": "json", "array": "list(string)",
}

func guessType(written string) string {
	word, _, _ := strings.Cut(strings.ToLower(written), "(")
	if ours, ok := foreignTypes[word]; ok {
		return Guess(ours, []string{ours})
	}
	return Guess(written, plainTypes)
}

func sentence(text string) string {
	return strings.ToUpper(text[:1]) + strings.TrimSuffix(text[1:], ".") + "."
}

// setJSON keeps every digit of a number: HCL reads them with 512 bits.
func setJSON(into *string, v cty.Value) error {
	if err := cty.Walk(v, checkMagnitude); err != nil {
		return err
	}
	text, err := ctyjson.SimpleJSONValue{Value: v}.MarshalJSON()
	if err != nil {
		return errors.New("Write a number, a string, true or false, a list or an object.")
	}
	*into = string(text)
	return nil
}

// checkMagnitude keeps 1e999999999 from being written out in full.
func checkMagnitude(_ cty.Path, v cty.Value) (bool, error) {
	const beyondFloat64 = 1100
	if v.Type() == cty.Number && !v.IsNull() {
		if exp := v.AsBigFloat().MantExp(nil); max(exp, -exp) > beyondFloat64 {
			return false, errors.New("No column type can hold this number.")
		}
	}
	return true, nil
}

func setAccepted(c *spec.Column, v cty.Value) error {
	if !isList(v) || v.LengthInt() == 0 {
		return errors.New(`Write a list of one or more values, like ["open", "paid"].`)
	}
	accepted := make([]string, v.LengthInt())
	for i, e := range v.AsValueSlice() {
		if err := setJSON(&accepted[i], e); err != nil {
			return err
		}
	}
	c.Accepted = accepted
	return nil
}

func isList(v cty.Value) bool { return v.Type().IsTupleType() || v.Type().IsListType() }
