package contract

import (
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

var valuesByColumn = map[string]string{
	"bool": `
		true -> true
		"true" -> !expected bool
		1 -> !expected bool
		false -> false`,
	"int32": `
		-2147483648 -> -2147483648
		2147483648 -> !out of range`,
	"int64": `
		9007199254740993 -> 9007199254740993
		-9223372036854775808 -> -9223372036854775808
		9223372036854775808 -> !out of range
		18446744073709551617 -> !out of range
		1e99999999999999999999 -> !out of range
		0e99999999999999999999 -> 0
		1.50e1 -> 15
		-0 -> 0
		1.5 -> !contract(v) 1.5 would be rounded in int64
		"42" -> 42
		"042" -> !expected int64
		" 42" -> !expected int64
		"" -> !expected int64
		true -> !expected int64
		null -> !null, and the column is not nullable`,
	"float64": `
		0.1 -> 0.1
		-0.0 -> -0
		9007199254740993 -> !rounded
		9007199254740993.0 -> !rounded
		10000000000000001.0 -> !rounded
		12345678901234567000 -> 12345678901234567000
		1e999 -> !out of range
		1e-999 -> !out of range
		"NaN" -> "NaN"
		"-Infinity" -> "-Infinity"
		NaN -> !decode()
		"0x10" -> !expected float64`,
	"float32": `
		0.1 -> 0.1
		16777217 -> !rounded
		16777217.00 -> !rounded
		1e39 -> !out of range`,
	"decimal(5,2)": `
		-999.99 -> -999.99
		"0.1" -> 0.10
		1.2300 -> 1.23
		1.235 -> !rounded
		1000 -> !out of range
		"NaN" -> !expected decimal`,
	"string": `
		"a\u0000\ud83d\ude00é" -> "a\u0000😀é"
		"\ud83d" -> !surrogate
		12 -> !expected string`,
	"bytes": `
		"+/8=" -> "+/8="
		"ab!" -> !base64
		"-_8" -> "+/8="`,
	"uuid": `
		"123E4567-e89b-12d3-a456-42661417400g" -> !expected uuid
		"123E4567-e89b-12d3-a456-426614174000" -> "123e4567-e89b-12d3-a456-426614174000"`,
	"date": `
		"1969-12-31" -> "1969-12-31"
		"0001-01-01" -> "0001-01-01"
		"0000-12-31" -> !out of range
		"1900-02-29" -> !expected date
		"2024-00-01" -> !expected date
		"2024-01-01T01:00:00Z" -> !rounded
		19000 -> !unit`,
	"time; unit ms": `
		"23:59:59.000001" -> "23:59:59.000001"
		"24:00" -> "24:00:00"
		"24:01" -> !expected time
		"10:00:00+01:00" -> !expected time
		1500 -> "00:00:01.5"
		-1 -> !out of range`,
	"timestamp": `
		"1969-12-31T23:59:59.999999-00:30" -> "1970-01-01T00:29:59.999999Z"
		"2024-01-01 05:45:00+0545" -> "2024-01-01T00:00:00Z"
		"2016-12-31t23:59:60z" -> "2017-01-01T00:00:00Z"
		"2024-01-01T00:00:00.0000001Z" -> !rounded
		"2024-01-01T00:00:00.0000000001Z" -> !rounded
		"2024-01-01T00:00:00" -> !no time zone
		"2024-01-01T" -> !expected timestamp
		"2024-10-27T02:30+01:00[Europe/Paris]" -> "2024-10-27T01:30:00Z"
		"2024-01-01T00:00:00Z[UTC]" -> "2024-01-01T00:00:00Z"
		"2024-01-01T00:00:00[Europe/Paris]" -> !expected timestamp
		"2024-01-01T00:00:00Z[!u-ca=hebrew]" -> !expected timestamp
		1700000000 -> !unit`,
	"timestamp; truncate true; unit ns": `
		"9999-12-31T23:59:59.9999999+00:00" -> "9999-12-31T23:59:59.999999Z"
		"2024-01-01T00:00:00.0000000001Z" -> "2024-01-01T00:00:00Z"
		-1 -> "1969-12-31T23:59:59.999999Z"`,
	"time; truncate true": `"23:59:59.9999999" -> "23:59:59.999999"`,
	"timestamp; unit s": `
		-0.25 -> "1969-12-31T23:59:59.75Z"
		1700000000000 -> !out of range
		1e28 -> !out of range`,
	"timestamp(ms)":      `"-1" -> "1969-12-31T23:59:59.999Z"`,
	"timestamp; unit us": `1700000000000001 -> "2023-11-14T22:13:20.000001Z"`,
	"timestamp(ns)": `
		9223372036854775807 -> "2262-04-11T23:47:16.854775807Z"
		-9223372036854775808 -> "1677-09-21T00:12:43.145224192Z"
		"2262-04-12T00:00:00Z" -> !out of range`,
	"timestamp; zone Europe/Berlin": `
		"2024-10-27 02:30" -> "2024-10-27T00:30:00Z"
		"2024-10-27 03:00" -> "2024-10-27T02:00:00Z"
		"2024-03-31 02:30" -> !skipped`,
	"timestamp; zone America/Santiago": `
		"2024-09-08" -> "2024-09-08T04:00:00Z"
		"2050-09-04" -> "2050-09-04T04:00:00Z"
		[2024,9,8] -> "2024-09-08T04:00:00Z"
		[2024,9,8,0,30] -> !skipped
		"2024-09-08 00:00:00" -> "2024-09-08T04:00:00Z"
		"2024-09-08 00:00:00.5" -> !skipped`,
	"timestamp; zone Africa/Cairo": `"2024-04-26" -> "2024-04-25T22:00:00Z"`,
	"timestamp; zone Pacific/Apia": `"2011-12-30" -> !skipped`,
	"timestamp(s,local)": `
		"2024-01-01 10:00:00" -> "2024-01-01T10:00:00"
		"2024-01-01 10:00:00Z" -> !has a time zone`,
	"timestamp(s,local); zone Asia/Tokyo": `0 -> "1970-01-01T09:00:00"`,
	"json?": `
		{"a": 1e400,"a":[]} -> {"a": 1e400,"a":[]}
		"{}" -> "{}"`,
	"list(struct(a int32, b list(bool)))?": `
		[{"a":1,"b":[true,null]},null] -> [{"a":1,"b":[true,null]},null]
		[{"a":2},{"a":3,"b":[true,4]}] -> !element 1: field b: element 1: expected bool
		null -> null
		{} -> !expected list
		[{"a":"x","a":5,"b":[]}] -> [{"a":5,"b":[]}]`,
	`list(struct(a string)); default [{"a":"x"},null]`: `null -> [{"a":"x"},null]`,
	"float64?; min 0; max 1": `
		0 -> 0
		1 -> 1
		null -> null
		1.01 -> !dq(v) 1.01 is above the maximum 1
		"NaN" -> !dq(v)`,
	"decimal(9,2); min -1": `
		-1.01 -> !below the minimum
		0 -> 0.00`,
	`timestamp; min "2020-01-01"`: `"2020-01-01T00:00:00+01:00" -> !below the minimum`,
	`string; pattern ^a; accepted "ab" "b"`: `
		"ab" -> "ab"
		"b" -> !does not match
		"a" -> !not an accepted value`,
}

func TestValuesAreExactOrRefused(t *testing.T) {
	for column, script := range valuesByColumn {
		t.Run(column, func(t *testing.T) { expect(t, setOf(plain("v "+column+"; from value")), Append, script) })
	}
}

func TestLimitsOfARecord(t *testing.T) {
	set := setOf(plain("v json; from value"))
	nested := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	expect(t, set, Append, nested(1000)+" -> "+nested(1000))
	expect(t, set, Append, nested(10000)+" -> !decode() the record is nested more than 1000 deep")
	expect(t, set, Append, "["+strings.Repeat("0,", 1<<20)+"0] -> !oversize")
}

func convertOne(column, record string) string {
	got, _ := outcomes(setOf(plain("v "+column+"; from value")).NewConverter(Append), record)
	return got[0]
}

func TestNumbersAgreeWithBigArithmetic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringMatching(`-?(0|[1-9]\d{0,24})\.\d{1,20}(e-?\d)?`).Draw(t, "number")
		scale := rapid.IntRange(0, 38).Draw(t, "scale")
		r, _ := new(big.Rat).SetString(text)
		digits, _ := r.FloatPrec()
		want := r.FloatString(scale)
		fits := digits <= scale && len(strings.TrimLeft(strings.Replace(want, ".", "", 1), "-0")) <= 38
		if got := convertOne(fmt.Sprintf("decimal(38,%d)", scale), text); fits && got != want || !fits && got[0] != '!' {
			t.Fatalf("decimal: got %s, want %s (fits: %t)", got, want, fits)
		}
		got := convertOne("float64", text)
		nearest, exact := r.Float64()
		if r.IsInt() && !exact && strings.Contains(got, "would be rounded") {
			return // only fractions may be rounded
		}
		if f, err := strconv.ParseFloat(got, 64); err != nil || f != nearest {
			t.Fatalf("float: got %s, want %g", got, nearest)
		}
	})
}

func TestTimestampsAgreeWithPackageTime(t *testing.T) {
	var script strings.Builder
	at := time.Date(1, 1, 2, 0, 0, 0, 0, time.UTC)
	for i := 0; at.Year() < 9999; i, at = i+1, at.Add(9001*time.Hour+61000007*time.Microsecond) {
		zone := time.FixedZone("", (i%2879-1439)*60)
		fmt.Fprintf(&script, "%q -> %q\n", at.In(zone).Format(time.RFC3339Nano), at.Format(time.RFC3339Nano))
	}
	expect(t, setOf(plain("v timestamp; from value")), Append, script.String())
}
