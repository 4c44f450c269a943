package contract

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

// packed has a script's placeholders stand for what Kafka's serializers write.
var packed = strings.NewReplacer(
	"<2L>", long(2), "<-2L>", long(-2), "<-2>", "\xff\xff\xff\xfe", "<1.5>", "\x3f\xf8\x00\x00\x00\x00\x00\x00",
	"<1s>", long(1000), "<5s>", long(5000),
).Replace

func long(n int64) string { return string(binary.BigEndian.AppendUint64(nil, uint64(n))) }

func withKeys(s spec.Contract, format spec.Format, window string) spec.Contract {
	s.Keys = spec.Keys{Format: format, Window: window}
	return s
}

func TestSingleValues(t *testing.T) {
	for format, script := range map[spec.Format]string{
		spec.Int64:   "<2L> -> 2\n<-2L> -> -2\n<-2> -> !has 8 bytes, but this has 4",
		spec.Int32:   "<-2> -> -2\n1234 -> 825373492\n<2L> -> !has 4 bytes",
		spec.Float64: "<1.5> -> 1.5",
		spec.String:  "a line -> \"a line\"\n<-2> -> !not UTF-8",
		spec.Bytes:   "<-2> -> \"/////g==\"",
	} {
		s := plain("v " + string(format) + "; from value")
		s.Format = format
		expect(t, setOf(s), Append, packed(script))
	}
}

func TestBinaryKeys(t *testing.T) {
	for _, column := range []string{"id int64", "id int64; from key"} {
		expect(t, setOf(withKeys(keyed(column), spec.Int32, "")), Upsert, packed(`
			<-2> => {"id":-2} -> -2
			<-2> => tombstone -> delete -2
			1234 => tombstone -> delete 825373492
			<2L> => tombstone -> !the key cannot be read`))
		expect(t, setOf(keyed(column)), Upsert, packed(`<2L> => tombstone -> !needs key_format`))
	}
	expect(t, setOf(keyed("id int64; from key")), Append, packed(`<-2L> => {} -> !needs key_format`))
	expect(t, setOf(withKeys(keyed("id string; from key"), spec.String, "")), Upsert, `"a" => {} -> "\"a\""`)
}

func TestWindowedKeys(t *testing.T) {
	s := plain("id string", "start int64; from window_start")
	s.PrimaryKey = []string{"id", "start"}
	expect(t, setOf(withKeys(s, "", spec.TimeWindow)), Upsert, packed(`
		a<1s> => {"id":"a"} -> "a" 1000
		a<5s> => tombstone -> delete "a" 5000
		{"id":"b"}<5s> => tombstone -> delete "b" 5000
		no window here => tombstone -> !check key_window
		a<-2L> => tombstone -> !check key_window
		a => {"id":"a"} -> !check key_window
		{"id":"a"} -> !missing`))
	s = plain("id int64; from key", "start int64; from window_start", "end timestamp; from window_end")
	expect(t, setOf(withKeys(s, spec.Int64, spec.SessionWindow)), Append, packed(`
		<2L><5s><1s> => {} -> 2 1000 "1970-01-01T00:00:05Z"
		<2L><1s><5s> => {} -> !check key_window`))
}

func TestContractsReadKeysEachInItsWay(t *testing.T) {
	a, c := withKeys(keyed("id int64; from key"), spec.Int32, ""), keyed("id int64; from key")
	a.Name, a.When = "a", "has(value.a)"
	expect(t, setOf(a, c), Append, "1234 => {\"a\":1} -> a: 825373492\n1234 => {} -> 1234")
}

func TestAKeyIsNotTwoPartsOfThePrimaryKey(t *testing.T) {
	s := plain("customer int64; from key", "computed int64; expr customer", "id int64")
	for _, first := range []string{"customer", "computed"} {
		s.PrimaryKey = []string{first, "id"}
		expect(t, setOf(s), Upsert, `3 => tombstone -> !does not say which`)
	}
}

func TestTombstonesThatDeleteNothing(t *testing.T) {
	for setting, want := range map[string][2]string{
		spec.RefuseTombstones: {Append: "filtered", Upsert: "!contract(tombstones)"},
		spec.FilterTombstones: {Append: "filtered", Upsert: "filtered"},
		spec.RowTombstones:    {Append: "3 null 7", Upsert: "3 null 7"},
	} {
		s := keyed("id int64; from key", "n int64?", "m int64; default 7")
		s.Tombstones = setting
		for mode, outcome := range want {
			expect(t, setOf(s), Mode(mode), "3 => {\"n\":1,\"m\":1} -> 3 1 1\n3 => tombstone -> "+outcome)
		}
	}
}

func TestATombstoneIsARowOnlyOfItsOwnContract(t *testing.T) {
	a, c := keyed("id int64; from key"), keyed("id int64; from key")
	a.Name, a.When, c.Tombstones = "a", `headers.type == "a"`, spec.RowTombstones
	expect(t, setOf(a, c), Upsert, "type=a @ 1 => tombstone -> a: delete 1\ntype=c @ 1 => tombstone -> 1")
	expect(t, setOf(a, c), Append, "type=a @ 1 => tombstone -> filtered\ntype=c @ 1 => tombstone -> 1")
	a.When = "value.n == 1"
	expect(t, setOf(a, c), Upsert, "1 => tombstone -> a: delete 1 + 1")
	c.When, c.Keys.Format = "key > 0", spec.Int64
	expect(t, setOf(a, c), Upsert, "1 => tombstone -> !the key cannot be read")
}

func TestATombstoneStopsAtItsContractEvenWithoutAKey(t *testing.T) {
	keyless, c := plain("id int64"), keyed("id int64")
	keyless.Name, keyless.When, c.Tombstones = "keyless", `headers.type == "a"`, spec.RefuseTombstones
	expect(t, setOf(keyless, c), Upsert, "type=a @ 1 => tombstone -> filtered")
}

func TestARefusedTombstoneChangesNoTable(t *testing.T) {
	a, refuses, needsValue := keyed("id int64"), keyed("id int64"), keyed("id int64")
	a.Name, a.When, refuses.When = "a", "value.n == 1", "value.n == 2"
	refuses.Tombstones, needsValue.Tombstones = spec.RefuseTombstones, spec.RowTombstones
	for _, set := range []*Set{setOf(a, refuses), setOf(refuses, a), setOf(a, needsValue)} {
		expect(t, set, Upsert, "1 => tombstone -> !contract")
	}
}

func TestKeysAndFormatsThatCannotWork(t *testing.T) {
	for want, s := range map[string]spec.Contract{
		`Write from = "key"`:   withKeys(plain("a int64; from key:/a"), spec.Int64, ""),
		`Write from = "value"`: {Format: spec.Int64, Columns: columns("a int64")},
		"needs key_window":     plain("a int64; from window_start"),
		"have the end":         withKeys(plain("a int64; from window_end"), "", spec.TimeWindow),
		"replace and delete":   withKeys(keyed("a int64; expr 1"), "", spec.TimeWindow),
		"either key_format":    withKeys(spec.Contract{Schema: spec.Schema{KeyFile: "k.avsc"}}, spec.Int64, ""),
		"has no value":         {When: "value.n == 1", Tombstones: spec.RowTombstones},
		"no message":           {Schema: spec.Schema{Message: "P"}, Tombstones: spec.RowTombstones},
		"has no row":           {Envelope: spec.Debezium, Tombstones: spec.RowTombstones},
	} {
		if _, problems := Compile(s, Options{}); problems == nil || !strings.Contains(problems.Err().Error(), want) {
			t.Errorf("%v, want %q", problems, want)
		}
	}
}

func TestAnObjectInAStringIsExplained(t *testing.T) {
	expect(t, setOf(plain("n int64")), Append, `"{\"n\":1}" -> !nested_json = ["value"]`)
}
