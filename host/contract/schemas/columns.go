package schemas

import (
	"errors"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// messages names the kinds of record that s describes.
func (s *schema) messages() []string {
	switch s.format {
	case spec.Avro:
		return s.avro.Records()
	case spec.Protobuf:
		return s.protobuf.Messages()
	}
	return nil
}

// describe returns a whole message as one column.
func (s *schema) describe(message string) (sdk.Column, error) {
	switch s.format {
	case spec.Avro:
		return columnOf(s.avro.Select(message))
	case spec.Protobuf:
		return columnOf(s.protobuf.Select(message))
	}
	return s.json()
}

func columnOf(selected interface{ Column() sdk.Column }, err error) (sdk.Column, error) {
	if err != nil {
		return sdk.Column{}, err
	}
	return selected.Column(), nil
}

// columns are those of a contract that leaves them to its schema.
func columns(c spec.Contract, whole sdk.Column) ([]spec.Column, error) {
	if c.Envelope == spec.Debezium {
		if !isEnvelope(whole) {
			return nil, errors.New(`it has no fields "before", "after" and "op", so it is no Debezium envelope`)
		}
		whole = *fieldOf(whole, "after")
	}
	if whole.Type.Kind != sdk.TypeStruct {
		whole.Name = "value"
		return []spec.Column{{Column: whole, From: "value"}}, nil
	}
	out := make([]spec.Column, len(whole.Type.Fields))
	for i, f := range whole.Type.Fields {
		out[i] = unreserved(f, whole)
		if slices.Contains(c.PrimaryKey, out[i].Name) {
			out[i].Nullable = false
		}
	}
	return out, nil
}

// unreserved renames a field that has the name of one of twg's own columns.
func unreserved(f, in sdk.Column) spec.Column {
	c := spec.Column{Column: f}
	if f.Name == contract.OtherColumn || strings.HasPrefix(strings.ToLower(f.Name), "_twg_") {
		c.From = value.Pointer(f.Name)
		for fieldOf(in, c.Name) != nil {
			c.Name = "field_" + c.Name
		}
	}
	return c
}

func isEnvelope(c sdk.Column) bool {
	return fieldOf(c, "before") != nil && fieldOf(c, "after") != nil && fieldOf(c, "op") != nil
}

func fieldOf(c sdk.Column, name string) *sdk.Column {
	if i := slices.IndexFunc(c.Type.Fields, func(f sdk.Column) bool { return f.Name == name }); i >= 0 {
		return &c.Type.Fields[i]
	}
	return nil
}
