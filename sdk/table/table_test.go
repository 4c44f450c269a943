package table_test

import (
	"bytes"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

var text = sdk.Type{Kind: sdk.TypeString}

func contractOf(t sdk.Type) sdk.Contract {
	return sdk.Contract{Name: "c", Columns: []sdk.Column{{Name: "v", Type: t}}}
}

func open(t *testing.T, c sdk.Contract, b *sdk.Batch) *table.Rows {
	t.Helper()
	tables, err := table.Open([]sdk.Contract{c}, b)
	if err != nil {
		t.Fatal(err)
	}
	return tables[0]
}

func TestEveryTypeAsJSON(t *testing.T) {
	const id = "123e4567-e89b-12d3-a456-426614174000"
	for _, c := range []struct {
		typ   sdk.Type
		value any
		want  string
	}{
		{sdk.Type{Kind: sdk.TypeBool}, true, "true"},
		{sdk.Type{Kind: sdk.TypeInt32}, -1, "-1"},
		{sdk.Type{Kind: sdk.TypeInt64}, int64(1<<53 + 1), "9007199254740993"},
		{sdk.Type{Kind: sdk.TypeFloat32}, 0.1, "0.1"},
		{sdk.Type{Kind: sdk.TypeFloat64}, math.Inf(1), `"Infinity"`},
		{sdk.Type{Kind: sdk.TypeDecimal, Precision: 9, Scale: 3}, "-0.01", "-0.010"},
		{text, "\"\\\x00é", `"\"\\\u0000é"`},
		{sdk.Type{Kind: sdk.TypeBytes}, []byte{255}, `"/w=="`},
		{sdk.Type{Kind: sdk.TypeDate}, "1969-12-31", `"1969-12-31"`},
		{sdk.Type{Kind: sdk.TypeTime}, "01:02:03.5", `"01:02:03.5"`},
		{sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Nanoseconds}, time.Unix(0, -1), `"1969-12-31T23:59:59.999999999Z"`},
		{sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Seconds, Local: true}, "9999-01-01T00:00:00", `"9999-01-01T00:00:00"`},
		{sdk.Type{Kind: sdk.TypeUUID}, id, `"` + id + `"`},
		{sdk.Type{Kind: sdk.TypeJSON}, `{"a":1}`, `{"a":1}`},
		{sdk.Type{Kind: sdk.TypeList, Elem: &text}, []any{"a", nil}, `["a",null]`},
		{sdk.Type{Kind: sdk.TypeStruct, Fields: contractOf(text).Columns}, map[string]any{"v": "a"}, `{"v":"a"}`},
	} {
		b := tabletest.Batch(contractOf(c.typ), sdk.Stream{}, 0,
			tabletest.Row{Delete: true}, tabletest.Row{Values: []any{c.value}}, tabletest.Row{Unchanged: []int{0}})
		if got := tabletest.Lines(open(t, contractOf(c.typ), b)); !slices.Equal(got, []string{"delete null", c.want, "unchanged"}) {
			t.Errorf("%s: got %q, want %s", c.typ, got, c.want)
		}
	}
}

// batchAt has four records, and a row for each of those named.
func batchAt(frameRows ...int) *sdk.Batch {
	var rows []tabletest.Row
	for _, at := range frameRows {
		rows = append(rows, tabletest.Row{At: at, Values: []any{"hello"}})
	}
	b := tabletest.Batch(contractOf(text), sdk.Stream{}, 0, make([]tabletest.Row, 4)...)
	b.Typed.Tables[0] = tabletest.Rows(contractOf(text), rows...)
	return b
}

func TestWithin(t *testing.T) {
	if from, to := open(t, contractOf(text), batchAt(0, 2, 2, 3)).Within(sdk.RowRange{From: 1, To: 3}); from != 1 || to != 3 {
		t.Errorf("got [%d,%d)", from, to)
	}
}

func TestOpenCopiesOnlyWhatIsNotAligned(t *testing.T) {
	for shift, want := range []string{`"jello"`, `"hello"`} {
		b := batchAt(0)
		stream := append(make([]byte, shift), b.Typed.Tables[0].Arrow...)[shift:]
		b.Typed.Tables[0].Arrow = stream
		rows := open(t, contractOf(text), b)
		stream[bytes.Index(stream, []byte("hello"))] = 'j'
		if got := tabletest.Lines(rows)[0]; got != want {
			t.Errorf("shifted by %d: got %s", shift, got)
		}
	}
}

func TestOpenRefuses(t *testing.T) {
	short, renamed := batchAt(0), batchAt(0)
	stream := short.Typed.Tables[0].Arrow
	short.Typed.Tables[0].Arrow, renamed.Typed.Tables[0].Contract = stream[:len(stream)-16], "d"
	for name, b := range map[string]*sdk.Batch{
		"raw": {}, "cut short": short, "unknown contract": renamed, "unsorted": batchAt(1, 0), "beyond the frame": batchAt(4),
		"another type": tabletest.Batch(contractOf(sdk.Type{Kind: sdk.TypeBool}), sdk.Stream{}, 0, tabletest.Row{}),
	} {
		if _, err := table.Open([]sdk.Contract{contractOf(text)}, b); err == nil {
			t.Errorf("%s: opened", name)
		}
	}
}
