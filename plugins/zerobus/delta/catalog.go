package delta

import (
	"encoding/json"
	"errors"
	"fmt"
)

type catalogColumn struct {
	Name     string
	Position int
	Nullable *bool
	TypeText string `json:"type_text"`
	TypeJSON string `json:"type_json"`
}

// FromCatalog reads the columns from Unity Catalog's description of a table.
func FromCatalog(body []byte) ([]Column, error) {
	var info struct{ Columns []catalogColumn }
	if err := json.Unmarshal(body, &info); err != nil {
		return nil, err
	}
	if len(info.Columns) == 0 {
		return nil, errors.New("it lists no columns")
	}
	out := make([]Column, len(info.Columns))
	for i, c := range info.Columns {
		out[i] = Column{Name: c.Name, Position: c.Position, Type: c.dataType(), NotNull: c.Nullable != nil && !*c.Nullable}
	}
	return out, nil
}

// dataType prefers type_json, because type_text abbreviates wide structs.
func (c catalogColumn) dataType() Type {
	var field map[string]any
	if json.Unmarshal([]byte(c.TypeJSON), &field) != nil || field["type"] == nil {
		return sparkType(c.TypeText)
	}
	if _, named := field["name"]; named {
		return sparkType(field["type"])
	}
	return sparkType(field)
}

// sparkType reads a type in Spark's JSON notation.
func sparkType(v any) Type {
	object, isObject := v.(map[string]any)
	if isObject {
		v = object["type"]
	}
	t := Scalar(fmt.Sprint(v))
	switch t.Kind {
	case Array:
		t.Elem = new(sparkType(object["elementType"]))
	case Map:
		t.Key, t.Elem = new(sparkType(object["keyType"])), new(sparkType(object["valueType"]))
	case Struct:
		t.Fields = sparkFields(object["fields"])
	}
	return t
}

func sparkFields(v any) (out []Column) {
	list, _ := v.([]any)
	for i, item := range list {
		f, _ := item.(map[string]any)
		out = append(out, Column{Name: fmt.Sprint(f["name"]), Position: i, Type: sparkType(f["type"]), NotNull: f["nullable"] == false})
	}
	return out
}
