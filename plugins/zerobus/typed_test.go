package main

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

// setContract takes columns of the form "name type".
func (w *world) setContract(columns ...string) {
	c := sdk.Contract{Name: "orders", Version: "v"}
	for _, text := range columns {
		name, kind, _ := strings.Cut(text, " ")
		c.Columns = append(c.Columns, sdk.Column{Name: name, Type: must(spec.ParseType(kind)), Nullable: true})
	}
	w.contracts = []sdk.Contract{c}
}

// typedBatch takes nil for a record without a row.
func (w *world) typedBatch(records ...[]any) *sdk.Batch {
	var rows []tabletest.Row
	for i, values := range records {
		if values != nil {
			rows = append(rows, tabletest.Row{At: i, Values: values})
		}
	}
	b := batch(1, 0, slices.Repeat([]string{"payload"}, len(records))...)
	b.Typed = &sdk.Typed{Whole: true, Tables: []sdk.TableRows{tabletest.Rows(w.contracts[0], rows...)}}
	return b
}

const (
	misfit  = "refused"
	differs = "differs"
)

type typeCase struct {
	from, to string
	value    any
	want     string // in the table; "PROTO|JSON" where they differ
}

var typeCases = []typeCase{
	{"bool", "BOOLEAN NOT NULL", false, "false"},
	{"bool", "BOOLEAN", true, "true"},
	{"int32", "INT NOT NULL", 0, "0"},
	{"int32", "TINYINT", -128, "-128"},
	{"int32", "TINYINT", -129, misfit},
	{"int64", "BIGINT", int64(math.MinInt64), "-9223372036854775808"},
	{"float32", "FLOAT", 1.5, "1.5"},
	{"float64", "DOUBLE", -1e300, "-1e+300"},
	{"float64", "DOUBLE", math.NaN(), `"NaN"|` + misfit},
	{"float64", "FLOAT", nil, differs},
	{"decimal(5,2)", "DECIMAL(9,3)", "-0.05", `"-0.05"`},
	{"decimal(5,2)", "DECIMAL(5,3)", nil, differs},
	{"string", "STRING NOT NULL", "", `""`},
	{"string", "VARCHAR(9)", "\"é\x00", `"\"é\u0000"`},
	{"bytes", "BINARY", []byte{255}, `"/w=="`},
	{"bytes", "STRING", []byte{255}, misfit},
	{"date", "DATE", "1969-12-31", "-1"},
	{"time", "STRING", "01:02:03.5", `"01:02:03.5"`},
	{"timestamp(ms)", "TIMESTAMP", time.UnixMilli(1500), "1500000"},
	{"timestamp(ns)", "TIMESTAMP", time.Unix(0, -1), "-1"},
	{"timestamp(s,local)", "TIMESTAMP_NTZ", time.Unix(2, 0).UTC(), "2000000"},
	{"timestamp(s,local)", "TIMESTAMP", nil, differs},
	{"uuid", "STRING", "00010203-0405-0607-0809-0a0b0c0d0e0f", `"00010203-0405-0607-0809-0a0b0c0d0e0f"`},
	{"json", "VARIANT", `"a"`, `"\"a\""`},
	{"list(int32)", "ARRAY<INT>", []any{1, nil}, misfit + "|[1,null]"},
	{"list(string)", "VARIANT", []any{"a"}, `"[\"a\"]"`},
	{"list(list(int32))", "ARRAY<ARRAY<INT>>", []any{[]any{1}, []any{}}, differs + "|[[1],[]]"},
	{"list(struct(a int32, b struct(c string)))", "ARRAY<STRUCT<b: STRUCT<c: STRING>, x: INT, a: INT>>",
		[]any{map[string]any{"a": 1, "b": map[string]any{"c": "d"}}, map[string]any{"a": 2}}, `[{"a":1,"b":{"c":"d"}},{"a":2}]`},
}

func TestTypes(t *testing.T) {
	for _, c := range typeCases {
		wants := strings.Split(c.want+"|"+c.want, "|")
		for i, encoding := range []string{"proto", "json"} {
			t.Run(c.from+" to "+c.to+" by "+encoding, func(t *testing.T) { c.run(t, encoding, wants[i]) })
		}
	}
}

// The column has another position and case in the table than in the contract.
func (c typeCase) run(t *testing.T, encoding, want string) {
	w := newWorld(t, "_twg_topic STRING, unused INT, V "+c.to, zerobustest.Options{})
	if w.setContract("v " + c.from); want == differs {
		w.wantError(w.tryOpen(settings{"encoding": encoding}), sdk.KindFatal, differs)
		return
	}
	w.open(settings{"encoding": encoding})
	if w.write(w.typedBatch([]any{c.value})); want == misfit {
		if o := w.outcome(sdk.Rejected); w.Counts().Streams != 1 {
			t.Errorf("it was not refused before sending: %s", o.Reason)
		}
		return
	}
	w.outcome(sdk.Durable)
	if got := must(w.Rows(orders))[0].String(); got != `{"V":`+want+`,"_twg_topic":"orders"}` {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEachContractHasATableThatTheErrorSpellsOut(t *testing.T) {
	w := plainWorld(t)
	w.setContract("sum decimal(9,2)", "lines list(struct(n int32))")
	bills := sdk.Contract{Name: "bills", Columns: w.contracts[0].Columns}
	w.setContract("id int64")
	w.contracts = append(w.contracts, bills)
	set := settings{"table": "main.shop.{contract}"}
	err := w.tryOpen(set)
	w.wantError(err, sdk.KindFatal, "does not exist")
	_, statement, _ := strings.Cut(err.Error(), "create it with: ")
	w.check(w.SetTable(must(zerobustest.ParseSQL(statement))[0]))

	w.open(set)
	b := w.typedBatch([]any{1}, nil)
	b.Typed.Tables = append(b.Typed.Tables, tabletest.Rows(bills, tabletest.Row{At: 1, Values: []any{"2.50"}}))
	w.write(b)
	w.outcome(sdk.Durable)
	w.wantColumn(orders, "id", "1")
	w.wantColumn("main.shop.bills", "sum", "2.50")
	w.wantColumn("main.shop.bills", "_twg_position", "1")
}
