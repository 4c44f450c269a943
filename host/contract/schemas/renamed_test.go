package schemas

import (
	"cmp"
	"encoding/binary"
	"math"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

const distrusted = "contract: the record's schema lacks this field*"

// longs is a record whose fields default to 0. Another type follows a colon.
func longs(names string) string {
	var fields []string
	for name := range strings.FieldsSeq(names) {
		name, kind, _ := strings.Cut(name, ":")
		fields = append(fields, `{"name":"`+name+`","type":"`+cmp.Or(kind, "long")+`","default":0}`)
	}
	return record("R", fields...)
}

func TestADefaultDoesNotDecideWhichRowIsReplaced(t *testing.T) {
	for name, c := range map[string]struct{ key, written, want string }{
		"renamed key":        {"id", "no org at", distrusted},
		"dropped key":        {"id", "org at", distrusted},
		"renamed key part":   {"id org", "no org at", distrusted},
		"renamed event time": {"id", "id org when", distrusted},
		"gained key part":    {"id org", "id at", "1 0 1 null"},
		"gained event time":  {"id", "id org", "1 1 0 null"},
		"all key parts":      {"id org", "at", distrusted},
		"dropped elsewhere":  {"id", "fax id org", `1 1 0 {"fax":1}`},
		"of another type":    {"id", "id org fax:int", `1 1 0 {"fax":1}`},
		"another renamed":    {"id", "id firm at", `1 0 1 {"firm":1}`},
	} {
		t.Run(name, func(t *testing.T) {
			w := &world{T: t}
			other := w.register("t-value", "", longs(c.written))
			pinned := w.register("t-value", "", longs("id org at"))
			w.must(w.load(spec.Contract{Format: spec.Avro, Schema: registered, PrimaryKey: strings.Fields(c.key), EventTime: "at"}))
			w.expect(w.values(pinned+"\x00\x00\x00", other+strings.Repeat("\x02", len(strings.Fields(c.written)))), "0 0 0 null", c.want)
		})
	}
}

func TestAKeyColumnWithADefaultTakesTheSchemas(t *testing.T) {
	w, c := &world{T: t}, avroByID
	other := w.register("s", "", longs("no"))
	w.register("s", "", longs("id"))
	c.Schema.Subject, c.Columns = "s", []spec.Column{{Column: sdk.Column{Name: "id", Type: sdk.Type{Kind: sdk.TypeInt64}}, Default: "7"}}
	w.must(w.load(c))
	w.expect(w.values(other+"\x02"), `0 {"no":1}`)
}

func TestAProtobufZeroIsAKeyOnlyIfItsSchemaHasTheField(t *testing.T) {
	w := &world{T: t}
	other := w.register("t-value", "PROTOBUF", `syntax = "proto3"; message M { int64 no = 2; }`)
	pinned := w.register("t-value", "PROTOBUF", `syntax = "proto3"; message M { int64 id = 1; }`)
	w.must(w.load(spec.Contract{Format: spec.Protobuf, Schema: registered, PrimaryKey: []string{"id"}}))
	w.expect(w.values(other+"\x00\x10\x05", pinned+"\x00"), "0 null", distrusted)
}

func TestAFloatThatWasWidenedIsNotRounded(t *testing.T) {
	w := &world{T: t}
	wide := w.register("t-value", "", record("R", idField, `{"name":"x","type":"double"}`))
	w.register("t-value", "", record("R", idField, `{"name":"x","type":"float"}`))
	w.must(w.load(avroByID))
	of := func(x float64) string {
		return wide + "\x02" + string(binary.LittleEndian.AppendUint64(nil, math.Float64bits(x)))
	}
	w.expect(w.values(of(0.1), of(float64(float32(0.1))), of(1234567.89)), "1 0.1 null", "1 0.1 null", "contract: *")
}
