package contract

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

func TestProblemsOfAColumn(t *testing.T) {
	loop := "[" + strings.Repeat("1,", 100) + "1].map(x, "
	for column, want := range map[string]string{
		"v json; expr " + loop + loop + loop + "x)))": "the limit is",

		"a int32":                       "Duplicate column",
		"_twg_x int32":                  "Reserved",
		"other int32":                   "Reserved",
		"v int32; from a.b":             "from: Invalid source",
		"v int32; from /a~2":            "from: Invalid source",
		"v int32; from topic":           "cannot hold",
		"v int32; from envelope:/op":    "No envelope",
		"v int32; from /a; expr 1":      "either from or expr",
		"v int32; expr v":               "Known here: a, s.",
		"v int32; expr s.y":             "field 'y'",
		"v int32; expr a + 'x'":         "overload",
		"v int32; expr a > 1":           "result is bool",
		"v bool; expr 'a'.matches('(')": "expr: Invalid expression",
		"v json; expr {b'a': 1}":        "cannot be a key",
		"v int32; default 1.5":          "default: Value does not fit",
		"v int32; default 1; min 2":     "default is below",
		"v int32; min 2; max 1":         "max: Empty range",
		"v bool; min 1":                 "min: Check does not fit",
		"v string; pattern (":           "Invalid pattern",
		"v string; accepted 1":          "accepted: Value does not fit",
		"v timestamp; zone Local":       "Unknown time zone",
		"v timestamp; unit h":           "Unknown unit",
	} {
		_, got := Compile(spec.Contract{Columns: columns("a int32", "s struct(x int32)", column)}, Options{})
		if len(got) != 1 || !strings.Contains(got.Error(), want) {
			t.Errorf("%s: got %v, want %s", column, got, want)
		}
	}
}

func TestProblemsComeAllAtOnce(t *testing.T) {
	s := keyed("a string?")
	s.Format, s.When, s.EventTime, s.Filter = "xml", "a", "a", "a"
	s.Rules = []spec.Rule{{Name: "r", Expr: "true &&\n'é' == b"}}
	_, problems := Compile(s, Options{})
	var got string
	for _, p := range problems {
		got += p.Attribute + " "
	}
	if got != "format when primary_key event_time filter expr " || problems[5].Offset != len(s.Rules[0].Expr)-1 {
		t.Errorf("%#v", problems)
	}
}

func TestVersionFollowsMeaning(t *testing.T) {
	of := func(s spec.Contract) string { return compiled(s, Options{}).Table().Version }
	s := plain("a int32")
	s.Doc, s.Columns[0].Doc, s.Schema.Registry = "x", "y", &spec.Registry{Password: "z"}
	if of(s) != of(plain("a int32")) || of(s) == of(plain("a int32; min 0")) {
		t.Error("the version must change with a check, and not with comments or credentials")
	}
}

func TestSpellingOfTypes(t *testing.T) {
	for _, text := range []string{"timestamp", "timestamp(us,local)", "list(struct(unit price decimal(38,0), b list(uuid)))"} {
		if got := must(spec.ParseType(text)).String(); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
	for _, text := range []string{"", "int", "int32()", "decimal", "decimal(39,0)", "decimal(2,3)", "list(bool", "list(bool))",
		"struct()", "struct(a)", "struct(a: bool)", "struct(a bool, a bool)", "timestamp(h)"} {
		if got, err := spec.ParseType(text); err == nil {
			t.Errorf("%q became %s", text, got)
		}
	}
}

func TestVersionOutlastsNewAttributes(t *testing.T) {
	if got := compiled(plain("a int32"), Options{}).Table().Version; got != "492eef2523a0" {
		t.Errorf("the version of an unchanged contract has become %s", got)
	}
}
