package avro

import "testing"

var evolutions = []struct{ name, writer, reader, bytes, want string }{
	{"a field was added", `{"name":"a","type":"int"}`, `{"name":"b","type":"long","default":9007199254740993},{"name":"a","type":"long"}`,
		"\x02", `{"a":1,"b":9007199254740993}`},
	{"the reader lacks a field", `{"name":"a","type":"int"}`, ``, "\x02", `{"a":1}`},
	{"no default, or a wrong one", ``, `{"name":"a","type":"int"},{"name":"b","type":"string","default":null}`, "", `{}`},
	{"a default that contains itself", ``, `{"name":"a","type":"R","default":{}}`, "", `{}`},
	{"the reader renames", `{"name":"a","type":"int"}`, `{"name":"b","aliases":["a"],"type":"int","default":7}`, "\x02", `{"b":1}`},
	{"a newer writer renames", `{"name":"b","aliases":["a"],"type":"int"}`, `{"name":"a","type":"int","default":7}`, "\x02", `{"a":1}`},
	{"a name beats an alias", `{"name":"a","type":"int"}`, `{"name":"b","aliases":["a"],"type":"int"},{"name":"a","type":"int"}`, "\x02", `{"a":1}`},
	{"bytes become text", `{"name":"a","type":"bytes"}`, `{"name":"a","type":["null","string"]}`, "\x02x", `{"a":"x"}`},
	{"a union gains a record", `{"name":"a","type":["null",{"type":"record","name":"A","fields":[]}]},{"name":"b","type":"A"},{"name":"c","type":"A"}`,
		`{"name":"a","type":[{"type":"record","name":"A","fields":[]},"R"]},{"name":"b","type":["A","R"]},{"name":"c","type":"A"}`,
		"\x02", `{"a":{"_twg_type":"n.A"},"b":{"_twg_type":"n.A"},"c":{}}`},
	{"a number gets a meaning", `{"name":"a","type":"int"}`, `{"name":"a","type":"int","logicalType":"date"}`, "\x02", `{"a":"1970-01-02"}`},
	{"the writer's unit counts", `{"name":"a","type":"long","logicalType":"timestamp-millis"}`,
		`{"name":"a","type":"long","logicalType":"timestamp-micros"}`, "\x02", `{"a":"1970-01-01T00:00:00.001Z"}`},
	{"a new symbol is kept", `{"name":"a","type":{"type":"enum","name":"E","symbols":["NEW","A"]}}`,
		`{"name":"a","type":{"type":"enum","name":"E","symbols":["A"],"default":"A"}}`, "\x00", `{"a":"NEW"}`},
	{"inside a recursion", `{"name":"k","type":{"type":"array","items":["null","R"]}}`,
		`{"name":"k","type":{"type":"array","items":"R"}},{"name":"b","type":"boolean","default":true}`,
		"\x02\x02\x00\x00", `{"k":[{"k":[],"b":true}],"b":true}`},
	{"defaults of every kind", ``, `{"name":"n","type":"null","default":null},{"name":"u","type":["null","float"],"default":1.5},
		{"name":"d","type":"bytes","logicalType":"decimal","scale":1,"default":"\u00ff"},
		{"name":"m","type":{"type":"map","values":{"type":"array","items":"double"}},"default":{"k":[1,"NaN"]}},
		{"name":"r","default":{"e":"B"},"type":{"type":"record","name":"I","fields":[
			{"name":"e","type":{"type":"enum","name":"E","symbols":["A","B"]}},{"name":"s","type":"string","default":"é"}]}}`,
		"", `{"n":null,"u":1.5,"d":-0.1,"m":{"k":[1,"NaN"]},"r":{"e":"B","s":"é"}}`},
}

func TestEvolution(t *testing.T) {
	for _, c := range evolutions {
		if got, err := decode(mustParse(t, record(c.writer)).As(mustParse(t, record(c.reader))), c.bytes); got != c.want {
			t.Errorf("%s: %s, %v", c.name, got, err)
		}
	}
}

func TestAnotherRecordGetsNoDefaults(t *testing.T) {
	other, reader := `{"type":"record","name":"Other","fields":[]}`, record(`{"name":"a","type":"int","default":1}`)
	s := mustParse(t, other, record(``), `["Other","n.R"]`).As(mustParse(t, reader))
	for b, want := range map[string]string{"\x00": `Other{}`, "\x02": `n.R{"a":1}`} {
		if got, err := decode(s, b); s.Name([]byte(b))+got != want {
			t.Errorf("%s, %v, want %s", got, err, want)
		}
	}
}
