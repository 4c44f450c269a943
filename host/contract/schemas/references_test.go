package schemas

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

// diamond registers a schema that uses version 1 of "shared" through "middle", and version 2 itself.
func (w *world) diamond(kind, v1, v2, middle, top string) string {
	w.register("shared", kind, v1)
	w.register("shared", kind, v2)
	w.register("middle", kind, middle, "shared")
	return header(w.fake.Register("t-value", schemaregistry.Schema{Type: kind, Text: top, References: []schemaregistry.Reference{
		{Name: "middle", Subject: "middle", Version: 1}, {Name: "shared", Subject: "shared", Version: 2}}}))
}

func enum(symbols string) string { return `{"type":"enum","name":"S","symbols":[` + symbols + `]}` }

func TestTwoVersionsOfAnAvroReference(t *testing.T) {
	const refused = `decode: schema 4 is invalid: it refers to both "shared" v1 and "shared" v2; set the registry's avro_references*`
	const s, next = `{"name":"s","type":"S"}`, `{"name":"next","type":["null","S"]}`
	for _, c := range []struct{ v1, v2, setting, want string }{
		{enum(`"A","B"`), enum(`"X","A","B"`), "", refused},
		{enum(`"A","B"`), enum(`"X","A","B"`), "first", `{"m":{"s":"B"},"s":"A"}`},
		{enum(`"A","B"`), enum(`"X","A","B"`), "last", `{"m":{"s":"A"},"s":"X"}`},
		{enum(`"A"`), enum(`"A","B"`), "", `{"m":{"s":"B"},"s":"A"}`},
		{enum(`"A","B"`), enum(`"A"`), "", `{"m":{"s":"B"},"s":"A"}`},
		{record("S", idField), record("S", `{"name":"id","type":"long","doc":"new"}`), "", `{"m":{"s":{"id":1}},"s":{"id":0}}`},
		{record("S", idField), record("S", `{"name":"id","type":{"type":"long","logicalType":"timestamp-millis"}}`), "", refused},
		{record("S", next, idField), record("S", next, `{"name":"no","type":"long"}`), "", refused},
	} {
		w := &world{T: t}
		id := w.diamond("", c.v1, c.v2, record("M", s), record("T", `{"name":"m","type":"M"}`, s))
		w.must(w.load(spec.Contract{Format: spec.Avro, Schema: spec.Schema{Registry: &spec.Registry{URL: registered.Registry.URL, AvroReferences: c.setting}},
			DropOther: true, Columns: []spec.Column{{Column: sdk.Column{Name: "v", Type: sdk.Type{Kind: sdk.TypeJSON}}, From: "value"}}}))
		w.expect(w.values(id+"\x02\x00"), c.want)
	}
}

func TestAPinnedSchemaWithOneTypeFromTwoSubjects(t *testing.T) {
	w := &world{T: t}
	w.register("old", "", enum(`"A"`))
	w.register("new", "", enum(`"X","A"`))
	id := w.register("t-value", "", `"S"`, "old", "new")
	settings := *registered.Registry
	c := spec.Contract{Format: spec.Avro, Schema: spec.Schema{Registry: &settings}, DropOther: true}
	if err := w.load(c); err == nil || !strings.Contains(err.Error(), `both "old" v1 and "new" v1`) {
		t.Errorf("without a choice: %v", err)
	}
	settings.AvroReferences = "first"
	w.must(w.load(c))
	w.expect(w.values(id+"\x00"), `"A"`)
}

func TestAProtobufSchemasOwnImportCountsIfItFits(t *testing.T) {
	const head = `syntax = "proto3";`
	for v2, want := range map[string]string{
		`message S { int32 a = 1; int32 b = 2; } message Old {}`: "s struct(a int32, b int32)?",
		`message S { int32 a = 1; int32 b = 2; }`:                "s struct(a int32)?",
	} {
		w := &world{T: t}
		w.diamond("PROTOBUF", head+`message S { int32 a = 1; } message Old {}`, head+v2,
			head+`import "shared"; message M { Old o = 1; }`, head+`import "middle"; import "shared"; message T { S s = 1; }`)
		w.must(w.load(spec.Contract{Format: spec.Protobuf, Schema: registered, DropOther: true}))
		w.expect(w.columns(), want)
	}
}

func TestAReferenceStaysInItsContext(t *testing.T) {
	w := &world{T: t}
	w.register("s", "", enum(`"WRONG"`))
	w.register(":.shop:s", "", enum(`"RIGHT"`))
	w.register(":.third:n", "", record("N"))
	w.register(":.shop:m", "", record("M", `{"name":"s","type":"S"}`), "s", ":.third:n")
	id := w.register("t-value", "", `"M"`, ":.shop:m")
	w.must(w.load(spec.Contract{Format: spec.Avro, Schema: registered, DropOther: true}))
	w.expect(w.values(id+"\x00"), `"RIGHT"`)
}

func TestAJSONSchemaFileRefersToItsNeighbours(t *testing.T) {
	w := &world{T: t}
	top := w.file("top.json", `{"$ref":"d/a.json"}`)
	for name, text := range map[string]string{
		"d/a.json": `{"properties":{"near":{"$ref":"z.json"},"rooted":{"$ref":"d/z.json"}}}`, "d/z.json": `{"type":"string"}`, "z.json": `{"type":"number"}`, "d/d": "no directory",
	} {
		w.file(filepath.Join(filepath.Dir(top), name), text)
	}
	w.must(w.load(spec.Contract{Schema: spec.Schema{File: top}, DropOther: true}))
	w.expect(w.columns(), "near string?", "rooted string?")
}
