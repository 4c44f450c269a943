package contract

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

func TestCalculatingWithNullGivesNull(t *testing.T) {
	for _, e := range []string{
		"n + 1", "1 + n", "-n", "n > 1", "j.i < n", "double(n)", "d * n", "round(d, n)", "n + null", "n + j.missing", "j.?missing.orValue(null) + 1",
		"(j.i > 0 ? n : 1) + 1", "j.i > 0 ? n + 1 : 1", "n > 0 ? 1 : 2", "[n + 1]", "{'k': n + 1}", "n + 1 == 2", "n + 1 in [2]",
		"!b", "b ? 1 : 2", "b && true", "false || b",
		"t.lowerAscii()", "'a'.contains(t)", "t.matches('a+')", "'a'.matches(t)", "'ab'.replace('a', t)", "t.split(',')[0]", "timestamp(t).getFullYear()",
		"s.x", "s.x + 1", "l[n]", "{'a': 1}[t]", "j[t]", "j[?t].orValue(1)", "l[0].note + 'a'", "j.z + 1", "j.z.deeper", "1 in j.z", "j.?z.orValue(1) + 1",
		"j.z.map(x, x)", "l.map(x, x.note + 'a')", "l.filter(x, x.note > 'a')", "l.all(x, size(x.note) > 0)", "l.exists(x, b)", "l.exists_one(x, b)",
		"['a', t].join(' ')", "l.map(x, x.note).join()", "math.abs(n)", "optional.unwrap([j.z])", "math.least(1, n)", "math.greatest(1, 2, n)", "'%d'.format([n])", "'%.2f'.format([n])",
	} {
		if got := computeBesideNulls(e); !strings.HasSuffix(got, " null") || strings.Contains(got, "contract(v)") {
			t.Errorf("%s: got %s, want null", e, got)
		}
	}
}

func TestAHarmlessNullHidesNoFailure(t *testing.T) {
	failures := map[string]string{"j.missing + n": "no such key: missing", "j.i * 1.5": "wrong type; convert it", "decimal(j.word)": `"null" is no decimal`}
	for _, harmless := range []string{
		"n == null", "n != 1", "n != j.i", "!(n in [1])", "!(n in [j.i])", "!(1 in [n])", "n > 0 || true", "!(b && false)", "(true ? n : 1) == null",
		"dyn(n) == null", "type(n) != int", "!has(s.x)", "!s.?x.hasValue()", "!j.z[?'x'].hasValue()", "!j.?z.x.hasValue()",
		"optional.of(n).hasValue()", "optional.ofNonZeroValue(n).orValue(n) == null", "j.?z.optMap(x, x == null).value()",
		"l[0].q == 1", "size([n] + [n]) == 2", "l.exists(x, x.note > '')", "size(l.map(x, x.note)) == 2", "'%s'.format([n]) != ''",
	} {
		for failure, want := range failures {
			e := "(" + harmless + ") ? " + failure + " : dyn(0)"
			if got := computeBesideNulls(e); !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", e, got, want)
			}
		}
	}
}

func TestFindingANullDoesNotCountAgainstTheStepLimit(t *testing.T) {
	s := plain("n int32?", "l list(int32)", "v int32?; expr l.all(x, x + x > x) ? n + 1 : 0")
	list := "[1" + strings.Repeat(",1", 9999) + "]"
	expect(t, setOf(s), Append, `{"l":`+list+`} -> null `+list+` null`)
}

func computeBesideNulls(e string) string {
	s := plain("n int32?", "t string?", "b bool?", "s struct(x int32)?", "d decimal(9,2)", "l list(struct(q int32, note string))", "j json", "v json?; expr "+e)
	got, _ := outcomes(setOf(s).NewConverter(Append), `{"d":1,"l":[{"q":1},{"q":2,"note":"b"}],"j":{"i":3,"z":null,"word":"null"}}`)
	return got[0]
}

func TestAnUnchangedColumnExcusesOnlyWhatItCouldDecide(t *testing.T) {
	const passes = "1 unchanged null {}"
	for rule, want := range map[string]string{
		"j.x > 0 && size(s) > 0":                    "!dq(r) no such key: x",
		"id > 0 && (size(s) > 0 && n > 0)":          "!test for n == null",
		"size(s) > 0 && id / 0 > 0":                 "!division by zero",
		"(s != '' || id == 1) && j.x > 0":           "!no such key: x",
		"id < 0 || size(s) > 0 && j.x > 0":          "!no such key: x",
		"(s != '' || id == 1) && id < 0 || j.x > 0": "!no such key: x",
		"s != '' && j.x > 0 || s != '' && id > 0":   passes,
		"size(s) > 0 && id > 0":                     passes,
		"(j.x > 0 || s != '') && id > 0":            passes,
		"!(size(s) > 0 && j.x > 0)":                 passes,
	} {
		s := changes("id int32", "s string", "n int32?", "j json")
		s.Placeholder, s.Rules = "??", []spec.Rule{{Name: "r", Expr: rule}}
		expect(t, setOf(s), Upsert, `{"op":"u","after":{"id":1,"s":"??","j":{}}} -> `+want)
	}
}
