package contract

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

// Each way to compare, with its result for a left side that is less, equal and greater.
var comparisonForms = map[string][3]bool{
	"%s < %s": {true, false, false}, "%s <= %s": {true, true, false},
	"%s > %s": {false, false, true}, "%s >= %s": {false, true, true},
	"%s == dyn(%s)": {1: true}, "dyn(%s) == %s": {1: true},
	"%s != dyn(%s)": {true, false, true}, "dyn(%s) != %s": {true, false, true},
	"dyn(%s) in [%s]": {1: true}, "%s in [dyn(%s)]": {1: true}, "%s in dyn([%s])": {1: true},
	"[dyn(%s)] == [%s]": {1: true}, "{'k': [%s]} == dyn({'k': [%s]})": {1: true},
	"optional.of(dyn(%s)) == optional.of(%s)": {1: true},
}

func TestNumbersCompareByValueWhateverTheirKindAndSide(t *testing.T) {
	ranks := map[string]int{
		"2": 0, "2.0": 0, "j.two": 0, "price": 0, "(n > 0 ? price : null)": 0,
		"9007199254740993": 1, "j.whole": 1, "j.fraction": 2,
	}
	for form, results := range comparisonForms {
		for left, l := range ranks {
			for right, r := range ranks {
				wantCondition(t, fmt.Sprintf(form, left, right), fmt.Sprint(results[1+cmp.Compare(l, r)]))
			}
		}
	}
}

func TestOperandsOfUnknownType(t *testing.T) {
	for condition, want := range map[string]string{
		"j.whole / 2 == decimal('4503599627370496.5')":          "true",
		"j.whole > 9007199254740992.0":                          "true",
		"j.text < price && price > j.text":                      "true",
		"dyn(2u) == price":                                      "true",
		"dyn('a') < price":                                      "is no decimal",
		"dyn('a') == price || dyn(double('NaN')) == price":      "false",
		"dyn([2]) == [price, price] || dyn({}) == {'k': price}": "false",
		"dyn({'a': 2}) == {'b': price}":                         "false",
		"j.?none == optional.of(price)":                         "false",
		"j == j && j.?none == j.?other":                         "true",
		"'two' in j && !('three' in j)":                         "true",
		"optional.ofNonZeroValue(price - 2).hasValue()":         "false",
		"optional.ofNonZeroValue(price).hasValue()":             "true",
		"optional.ofNonZeroValue(j.empty).hasValue()":           "false",
		"optional.ofNonZeroValue(j).hasValue()":                 "true",
		"math.abs(-price) == price && math.abs(-j.two) == 2":    "true",
		"math.abs(-j.fraction) == j.fraction":                   "true",
		"huge == [{'a': 1}] || huge[0] == {'a': 1}":             "false",
		"[{'a': 1}] == huge || huge[0] in [{'a': 1}]":           "false",
		"double('NaN') < j.text":                                "cannot be ordered",
		"2 in j.two":                                            "no such overload",
		"2 != j.none":                                           "no such key: none",
	} {
		wantCondition(t, condition, want)
	}
}

func TestAdviceOnDecimalsNamesAConversionThatHelps(t *testing.T) {
	for e, want := range map[string]string{"math.ceil(d)": "with double(x)", "d == 1": "with decimal(x)"} {
		_, problems := Compile(plain("d decimal(9,2)", "v json; expr "+e), Options{})
		if got := fmt.Sprint(problems.Err()); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", e, got, want)
		}
	}
}

func TestSearchingAListCountsItsLength(t *testing.T) {
	s := plain("l list(decimal(9,2))", "v bool; expr l.all(x, x in l)")
	expect(t, setOf(s), Append, `{"l":[1`+strings.Repeat(",1", 999)+`]} -> !more than 100000 steps`)
}

func wantCondition(t *testing.T, condition, want string) {
	t.Helper()
	const record = `{"huge":[{"a":1e99999}],"n":1,"price":2,"j":{"two":2,"empty":{},"text":"1.5","whole":9007199254740993.0,"fraction":9007199254740993.5}}`
	s := plain("n int32", "price decimal(9,2)", "j json", "huge json", "v bool; expr "+condition)
	if got, _ := outcomes(setOf(s).NewConverter(Append), record); !strings.HasSuffix(got[0], " "+want) {
		t.Errorf("%s: got %s, want %s", condition, got[0], want)
	}
}
