package infer

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// recorded infers a contract for an event that Debezium 3.0.8 wrote for PostgreSQL 15,
// and converts the event with it.
func recorded(name string) (columns []string, row string) {
	s := sampleOf("", string(must(os.ReadFile("testdata/debezium-"+name+".txt"))))
	c := must(Contract("c", s)).Contract
	set, f := must(compile(c)), must(s.Frame())
	typed, _, err := set.NewConverter(contract.Upsert).Convert(f, nil)
	rows := must(table.Open(set.Tables(), &sdk.Batch{Frame: f, Typed: must(typed, err)}))
	return strings.Split(strings.ReplaceAll(outline(c), " null", ""), "; "), tabletest.Lines(rows[0])[0]
}

func TestDebeziumSchemaDecidesTypes(t *testing.T) {
	columns, row := recorded("types")
	for _, want := range []string{"n decimal(12,2)", "j json", "h json", "bits bytes", "na list(decimal(5,2))", "u uuid",
		"never_ts timestamp(us,local)", "never_day date", "never_j json", "never_l list(int32)", "key [id]"} {
		if !slices.Contains(columns, want) {
			t.Errorf("no %s in %q", want, columns)
		}
	}
	for _, want := range []string{`9007199254740993 1.1 0.1 -123.45 3.14159`, `12.34 "1969-07-20"`, `"1969-07-20T20:17:40.123456"`, `{"a":"b"} [1.50,null] ["2024-01-01"]`} {
		if !strings.Contains(row, want) {
			t.Errorf("no %s in %s", want, row)
		}
	}
}

func TestDebeziumPlaceholdersOfEveryType(t *testing.T) {
	if _, row := recorded("unchanged"); row != "1 2"+strings.Repeat(" unchanged", 7)+` null keeping ["s","j","by","ta","ia","ua","h"]` {
		t.Errorf("got %s", row)
	}
}
