package tablefile

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/parquet-go/parquet-go"
	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

var runTypes = []sdk.Type{
	{Kind: sdk.TypeBool}, {Kind: sdk.TypeInt32}, {Kind: sdk.TypeInt64}, {Kind: sdk.TypeFloat32}, {Kind: sdk.TypeFloat64},
	{Kind: sdk.TypeString}, {Kind: sdk.TypeBytes}, {Kind: sdk.TypeDate}, {Kind: sdk.TypeDecimal, Precision: 9},
	{Kind: sdk.TypeTimestamp, Unit: sdk.Seconds}, {Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds},
	{Kind: sdk.TypeList, Elem: &sdk.Type{Kind: sdk.TypeInt32}},
}

func spell(t sdk.Type, n int) string {
	switch t.Kind {
	case sdk.TypeBool:
		return fmt.Sprint(n%2 == 0)
	case sdk.TypeString, sdk.TypeBytes:
		return fmt.Sprintf("%q", strings.Repeat(fmt.Sprintf("%04d", n), n%20))
	case sdk.TypeList:
		return fmt.Sprintf("[%d]", n)
	}
	return fmt.Sprint(n)
}

// drawArray begins within its buffers, and has no, some or only nulls.
func drawArray(t *rapid.T, typ sdk.Type) arrow.Array {
	values, nulls := []string{spell(typ, 7)}, rapid.IntRange(0, 3).Draw(t, "nulls")
	for _, n := range rapid.SliceOfN(rapid.IntRange(0, 99), 1, 80).Draw(t, "values") {
		if values = append(values, spell(typ, n)); n%3 < nulls {
			values[len(values)-1] = "null"
		}
	}
	a, _, err := array.FromJSON(memory.DefaultAllocator, table.ArrowType(typ), strings.NewReader("["+strings.Join(values, ",")+"]"))
	if err != nil {
		t.Fatal(err)
	}
	return array.NewSlice(a, 1, int64(a.Len()))
}

func fileOf(t *rapid.T, typ sdk.Type, pageBytes int, fill func(*column)) (file []byte, size int64) {
	var b bytes.Buffer
	w := pages.NewWriter(&b, parquet.NewSchema("twg", group{fields: fieldsOf([]sdk.Column{{Name: "c", Type: typ}})}), nil, pageBytes)
	fill(newColumn(typ, w.Columns, 1, 0))
	if err := w.Finish(&footer.Footer{Kind: footer.Data}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), w.Columns[0].Size()
}

func TestRunsMakeTheSameFileAsSingleValues(t *testing.T) {
	for _, typ := range runTypes {
		rapid.Check(t, func(t *rapid.T) {
			a, pageBytes := drawArray(t, typ), 1<<rapid.IntRange(0, 9).Draw(t, "page")
			cut := rapid.IntRange(0, a.Len()).Draw(t, "cut")
			got, gotSize := fileOf(t, typ, pageBytes, func(c *column) {
				c.bindRows(a)(0, cut)
				c.bindRows(nil)(0, 1)
				c.bindRows(a)(cut, a.Len())
			})
			want, wantSize := fileOf(t, typ, pageBytes, func(c *column) { addSingly(c, a, cut) })
			if !bytes.Equal(got, want) || gotSize != wantSize {
				t.Fatalf("%s %v: the files differ; they count %d and %d bytes", typ, a, gotSize, wantSize)
			}
		})
	}
}

// addSingly adds a's values, with a row that lacks the column before the one at cut.
func addSingly(c *column, a arrow.Array, cut int) {
	for i := range a.Len() + 1 {
		if i == cut {
			c.bind(nil)(0, 0)
		}
		if i < a.Len() {
			c.bind(a)(i, 0)
		}
	}
}
