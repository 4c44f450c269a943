package jsonschema

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const integer, str = `{"type":"integer"}`, `{"type":"string"}`

type files map[string]string

func (f files) column() (sdk.Column, error) {
	return Column("top", func(name string) (string, error) {
		if f[name] == "" {
			return "", fs.ErrNotExist
		}
		return f[name], nil
	})
}

// spell marks what is nullable with ?.
func spell(c sdk.Column) string {
	var fields []string
	for _, f := range c.Type.Fields {
		fields = append(fields, f.Name+" "+spell(f))
	}
	mark := map[bool]string{true: "?"}[c.Nullable]
	if fields == nil {
		return c.Type.String() + mark
	}
	return "{" + strings.Join(fields, ", ") + "}" + mark
}

var composed = map[string]string{
	`{"allOf":[{"$ref":"base"},{"properties":{"n":` + str + `}}]}`:                                  "{id int64, n string?}",
	`{"type":"object","properties":{"n":` + str + `},"allOf":[{"$ref":"base"},{"required":["n"]}]}`: "{id int64, n string}",
	`{"$ref":"base","properties":{"id":{"minimum":1},"n":` + str + `}}`:                             "{id int64, n string?}",
	`{"$schema":"http://json-schema.org/draft-07/schema#","$ref":"base","properties":{"n":{}}}`:     "{id int64}",
	`{"allOf":[{"$ref":"base"},{"oneOf":[{"required":["a"]},{"required":["b"]}]}]}`:                 "{id int64}",
	`{"allOf":[{"$ref":"base"},{"properties":{"next":{"$ref":"#"}}}]}`:                              "{id int64, next json?}",
	`{"allOf":[{"$ref":"base"}],"nullable":true}`:                                                   "{id int64}?",
	`{"oneOf":[{"type":"null"},{"properties":{"n":` + str + `}}]}`:                                  "{n string?}?",
	`{"oneOf":[{"$ref":"base"},{"properties":{"n":` + str + `}}]}`:                                  "json",
	`{"allOf":[{"type":"number"},` + integer + `]}`:                                                 "int64",
	`{"allOf":[` + str + `,{"format":"date"}]}`:                                                     "date",
	`{"allOf":[` + str + `,` + integer + `]}`:                                                       "json?",
	`{"anyOf":[{"type":"number"},` + integer + `]}`:                                                 "json",
	`{"anyOf":[{"const":"never"},{"type":"string","format":"date"}]}`:                               "string",
	`{"anyOf":[{"anyOf":[{"not":{}},false,` + str + `]},{"type":"null"}]}`:                          "string?",
	`{"anyOf":[{},` + str + `]}`:                                                                    "json?",
	`{"enum":["a",null]}`:                                                                           "string?",
	`{"enum":[1,2]}`:                                                                                "int64",
	`{"enum":[1,2.5]}`:                                                                              "json?",
	`{"type":"array","items":` + integer + `}`:                                                      "list(int64)",
	`{"type":"array","prefixItems":[` + str + `],"items":` + integer + `}`:                          "list(json)",
	`{"type":"array","items":[` + str + `]}`:                                                        "list(json)",
	`{"properties":{"$ref":` + str + `,"$id":` + str + `}}`:                                         "{$ref string?, $id string?}",
	`{"allOf":[{"$ref":"#"},{"$ref":"#"}]}`:                                                         "json?",
	`{"type":"array"}`:                                                                              "list(json)",
	`{"$ref":"base","properties":{"id":{"nullable":true}}}`:                                         "{id int64?}",
	`{"type":["object","null"],"allOf":[{"anyOf":[{"properties":{"x":{}}}]}]}`:                      "{x json?}?",
	`{"properties":{"x":{}},"oneOf":[{"type":"object"},` + str + `]}`:                               "json",
	`{"allOf":[` + strings.Repeat(`{"if":{}},`, maxRules) + `{"$ref":"base"}]}`:                     "{id int64}",
	`{"allOf":[` + strings.Repeat(`{"$ref":"#"},`, 9) + `{"$ref":"base"}]}`:                         "{id int64}",
}

const base = `{"type":"object","required":["id"],"properties":{"id":` + integer + `}}`

func TestComposedSchemas(t *testing.T) {
	for schema, want := range composed {
		if c, err := (files{"top": schema, "base": base}).column(); err != nil || spell(c) != want {
			t.Errorf("%s: %s, %v; want %s", schema, spell(c), err, want)
		}
	}
}

func TestReferencesLeadToTheInteger(t *testing.T) {
	for name, f := range map[string]files{
		"beside the referrer":  {"top": `{"$ref":"d/a"}`, "d/a": `{"$ref":"z"}`, "d/z": integer, "z": str},
		"above the referrer":   {"top": `{"$ref":"d/a"}`, "d/a": `{"$ref":"../../z"}`, "../z": integer, "../../z": str},
		"as it is written":     {"top": `{"$ref":"d/a"}`, "d/a": `{"$ref":"./z"}`, "./z": integer},
		"relative to the id":   {"top": `{"$id":"https://x.invalid/s/top","$ref":"z"}`, "https://x.invalid/s/z": integer},
		"a file for an id":     {"top": `{"$id":"https://x.invalid/s/top","$ref":"https://x.invalid/s/a%20z"}`, "a z": integer},
		"bundled":              {"top": `{"$ref":"z","$defs":{"n":` + str + `,"z":{"$id":"z","$ref":"#/$defs/n","$defs":{"n":` + integer + `}}}}`, "z": str},
		"back by its id":       {"top": `{"$id":"urn:top","$ref":"a","$defs":{"n":` + integer + `}}`, "a": `{"$ref":"urn:top#/$defs/n"}`},
		"an id on every level": {"top": `{"allOf":[{"$id":"/allOf/0","$ref":"#/$defs/n"}],"$defs":{"n":` + integer + `}}`},
		"an anchor":            {"top": `{"$ref":"#n","$defs":{"a":{"$anchor":"n","$ref":"#m"},"b":{"$id":"#m","type":"integer"}}}`},
		"escapes":              {"top": `{"$ref":"#/$defs/P%3Ca~1b~01%3E","$defs":{"P<a/b~1>":` + integer + `}}`},
	} {
		if c, err := f.column(); err != nil || spell(c) != "int64" {
			t.Errorf("%s: %s, %v", name, spell(c), err)
		}
	}
}

func TestAFaultyReferenceIsNamed(t *testing.T) {
	for _, f := range []files{{}, {"d/z": "{", "z": integer}} {
		f["top"], f["d/a"] = `{"$ref":"d/a"}`, `{"$ref":"z"}`
		if _, err := f.column(); !strings.HasPrefix(fmt.Sprint(err), "d/z: ") {
			t.Errorf("%v: %v", f, err)
		}
	}
}

func FuzzColumn(f *testing.F) {
	for schema := range composed {
		f.Add(schema)
	}
	f.Fuzz(func(t *testing.T, schema string) {
		if c, err := (files{"top": schema, "base": base}).column(); err == nil && c.Type.Kind == "" {
			t.Error("neither a type nor an error")
		}
	})
}
