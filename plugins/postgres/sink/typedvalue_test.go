//go:build services

package sink

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func kind(k sdk.TypeKind) sdk.Type    { return sdk.Type{Kind: k} }
func decimal(p, s int) sdk.Type       { return sdk.Type{Kind: sdk.TypeDecimal, Precision: p, Scale: s} }
func instant(u sdk.TimeUnit) sdk.Type { return sdk.Type{Kind: sdk.TypeTimestamp, Unit: u} }
func listOf(t sdk.Type) sdk.Type      { return sdk.Type{Kind: sdk.TypeList, Elem: &t} }

const someUUID = "123e4567-e89b-12d3-a456-426614174000"

// conversions have a contract's type, the column's (empty: twg adds it), values that
// fit, how those read back, and values that are refused.
var conversions = []struct {
	from   sdk.Type
	to     string
	fit    []any
	want   string
	misfit []any
}{
	{kind("bool"), "", []any{true, false}, "t f", nil},
	{kind("int32"), "", []any{math.MinInt32}, "-2147483648", nil},
	{kind("int64"), "", []any{1<<53 + 1, math.MinInt64}, "9007199254740993 -9223372036854775808", nil},
	{kind("int64"), "smallint", []any{-32768, 32767}, "-32768 32767", []any{32768, -32769}},
	{kind("int64"), "numeric", []any{0, 10000, math.MinInt64}, "0 10000 -9223372036854775808", nil},
	{kind("int64"), "float8", []any{1 << 53}, "9.007199254740992e+15", []any{1<<53 + 1}},
	{kind("int64"), "varchar(2)", []any{12}, "12", []any{123}},
	{kind("float32"), "", []any{0.1}, "0.1", nil},
	{kind("float64"), "", []any{math.NaN(), math.Inf(-1), 5e-324}, "NaN -Infinity 5e-324", nil},
	{kind("float64"), "real", []any{0.1, math.Inf(1)}, "0.1 Infinity", []any{0.123456789012, 1e300, 1e-300}},
	{kind("float64"), "integer", []any{30.0}, "30", []any{0.5, math.NaN()}},
	{kind("float32"), "integer", []any{2147483520.0}, "2147483520", []any{2147483648.0}},
	{kind("float64"), "bigint", []any{0x1p60, -0x1p63}, "1152921504606846976 -9223372036854775808", []any{0x1p63, math.Inf(-1)}},
	{kind("float64"), "numeric(5,2)", []any{-0.1, math.NaN()}, "-0.10 NaN", []any{0.001, 1000, math.Inf(1)}},
	{decimal(38, 9), "", []any{"-99999999999999999999999999999.999999999", "0.000000001"}, "-99999999999999999999999999999.999999999 0.000000001", nil},
	{decimal(9, 4), "price", []any{"1.5", "0"}, "1.50 0.00", []any{"1.505", "-1"}},
	{decimal(9, 2), "bigint", []any{"100"}, "100", []any{"1.01"}},
	{kind("string"), "", []any{"", "ä😀"}, " ä😀", []any{"a\x00"}},
	{kind("string"), "varchar(2)", []any{"äö"}, "äö", []any{"abc", "ab "}},
	{kind("string"), "char(2)", []any{"ab"}, "ab", []any{"ab "}},
	{kind("string"), "bytea", []any{"a\x00"}, `\x6100`, nil},
	{kind("string"), "mood", []any{"glad"}, "glad", []any{"twg: table altered"}},
	{kind("string"), "uuid", []any{strings.ToUpper(someUUID)}, someUUID, []any{"12"}},
	{kind("string"), "jsonb", []any{"{"}, `"{"`, nil},
	{kind("bytes"), "", []any{[]byte{0, 255}}, `\x00ff`, nil},
	{kind("uuid"), "", []any{someUUID}, someUUID, nil},
	{kind("uuid"), "text", []any{someUUID}, someUUID, nil},
	{kind("date"), "", []any{"0001-01-01", "1969-12-31"}, "0001-01-01 1969-12-31", nil},
	{kind("time"), "", []any{"24:00:00", "00:00:00.000001"}, "24:00:00 00:00:00.000001", nil},
	{kind("time"), "time(0)", []any{"01:02:03"}, "01:02:03", []any{"01:02:03.5"}},
	{instant("s"), "", []any{"9999-12-31T23:59:59Z"}, "9999-12-31 23:59:59+00", nil},
	{instant("ms"), "timestamp", []any{"1960-01-01T02:00:00.001+02:00"}, "1960-01-01 00:00:00.001", nil},
	{instant("us"), "timestamptz(3)", []any{"1960-01-01T00:00:00.001Z"}, "1960-01-01 00:00:00.001+00", []any{"1960-01-01T00:00:00.0011Z"}},
	{instant("ns"), "timestamptz", []any{"2020-01-01T00:00:00.000001Z"}, "2020-01-01 00:00:00.000001+00", []any{"2020-01-01T00:00:00.000000001Z"}},
	{sdk.Type{Kind: "timestamp", Unit: "us", Local: true}, "", []any{"2020-01-01T10:00:00"}, "2020-01-01 10:00:00", nil},
	{kind("json"), "", []any{`{"a":1,"a":9007199254740993}`}, `{"a": 9007199254740993}`, []any{`"\u0000"`, `"\ud800"`, strings.Repeat("[", 100_000) + strings.Repeat("]", 100_000)}},
	{kind("json"), "json", []any{`"\u0000"`}, `"\u0000"`, nil},
	{listOf(kind("float64")), "", []any{[]any{1.5, nil, math.NaN()}}, `[1.5, null, "NaN"]`, nil},
	{listOf(decimal(9, 4)), "price[]", []any{[]any{"1", nil}, []any{}}, "{1.00,NULL} {}", []any{[]any{"1.001"}, []any{"-1"}}},
	{listOf(kind("string")), "varchar(1)[]", []any{[]any{"a"}}, "{a}", []any{[]any{"a "}}},
	{sdk.Type{Kind: "struct", Fields: []sdk.Column{nullable("a", "date")}}, "", []any{map[string]any{"a": "2020-01-01"}}, `{"a": "2020-01-01"}`, nil},
}

func TestTypedValuesArriveExactlyOrAreRefused(t *testing.T) {
	r := newTypedRig(t, "", "set timezone = 'UTC'", "create type mood as enum ('glad')", "create domain cents as numeric(9,2)", "create domain price as cents check (value >= 0)")
	for _, r.mode = range []string{"append", "upsert"} {
		r.sub(r.mode, func(r *typedRig) {
			fit, misfit := r.conversionEvents()
			h := r.start()
			h.deliver(h.batch(0, append(fit, puts(1000, 1070)...)...))
			r.wantConversions()
			r.query("delete from $T")
			if got := h.write(int64(len(fit)+70), append(misfit, fit...)...); len(got) != len(misfit) {
				r.t.Errorf("%d of %d were refused", len(got), len(misfit))
			}
			r.wantConversions()
		})
	}
}

func TestTypedRefusalNamesTheJSONColumnWithAZero(t *testing.T) {
	r := newTypedRig(t, "append")
	r.contracts[0].Columns[2] = nullable("extra", "json")
	r.start().write(0, put(1, 1, `"\\u0000"`), put(2, 2, `"\\\u0000"`))
	r.want(kept, "1|sink|extra")
}

// conversionEvents gives each conversion a column, and each value a row.
func (r *typedRig) conversionEvents() (fit, misfit []event) {
	contract, columns := &r.contracts[0], "id bigint primary key"
	row := func(v any) event {
		values := make([]any, len(contract.Columns))
		values[0], values[len(values)-1] = len(fit)+len(misfit), v
		return put(values...)
	}
	for i, c := range conversions {
		contract.Columns = append(contract.Columns, sdk.Column{Name: fmt.Sprint("c", i), Type: c.from, Nullable: true})
		if c.to != "" {
			columns += fmt.Sprintf(", c%d %s", i, c.to)
		}
		for _, v := range c.fit {
			fit = append(fit, row(v))
		}
		for _, v := range c.misfit {
			misfit = append(misfit, row(v))
		}
	}
	r.query("create table $T (" + columns + ")")
	return fit, misfit
}

func (r *typedRig) wantConversions() {
	r.t.Helper()
	for i, c := range conversions {
		r.want(fmt.Sprintf("select c%d from $T where c%[1]d is not null order by id -- %s into %s", i, c.from, c.to), c.want)
	}
}
