package copyvalue

import (
	"bytes"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

var samples = []struct {
	typ  sdk.Type
	json string
}{
	{sdk.Type{Kind: sdk.TypeInt64}, `[7, -1, null, 70000, "9007199254740993", "-9223372036854775808"]`},
	{sdk.Type{Kind: sdk.TypeFloat64}, `[7, -0.1, null, 1e300, "NaN"]`},
	{sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds}, `[7, -1, null, 1767225600000000, 1767225600000001]`},
	{sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Milliseconds}, `[7, -1, null, 1767225600001]`},
	{sdk.Type{Kind: sdk.TypeString}, `["skipped", "", null, "é", "longer than three", "a\u0000", "last"]`},
	{sdk.Type{Kind: sdk.TypeString}, `["", "", null]`},
	{sdk.Type{Kind: sdk.TypeJSON}, `["0", "{}", null, "\"\\u0000\""]`},
}

func columnTypes() (out []Type) {
	for _, oid := range []uint32{pgtype.Int2OID, pgtype.Int8OID, pgtype.Float4OID, pgtype.Float8OID, pgtype.NumericOID, pgtype.TextOID,
		pgtype.VarcharOID, pgtype.ByteaOID, pgtype.JSONBOID, pgtype.TimestampOID, pgtype.TimestamptzOID} {
		out = append(out, Type{OID: oid, Modifier: -1})
	}
	return append(out, Type{OID: pgtype.VarcharOID, Modifier: modifierBase + 3}, Type{OID: pgtype.TimestamptzOID, Modifier: 3}, Type{OID: pgtype.TimestamptzOID, Modifier: 6})
}

func TestABoundColumnAgreesWithItsEncoder(t *testing.T) {
	copied := 0
	for _, s := range samples {
		whole, _, err := array.FromJSON(memory.DefaultAllocator, table.ArrowType(s.typ), strings.NewReader(s.json))
		if err != nil {
			t.Fatal(err)
		}
		a := array.NewSlice(whole, 1, int64(whole.Len()))
		for _, to := range columnTypes() {
			e := For(s.typ, to)
			for n := 0; e != nil && n < a.Len()*a.Len(); n++ {
				first, i := n/a.Len(), n%a.Len()
				c := e.Bind(to, a, min(first, i), max(first, i)+1)
				got, gotErr := c.Field([]byte("before"), i)
				if want, wantErr := e.Field([]byte("before"), a, i); !bytes.Equal(got, want) || (gotErr == nil) != (wantErr == nil) {
					t.Errorf("%s %s as %+v: %q (%v), want %q (%v)", s.typ, a.ValueStr(i), to, got, gotErr, want, wantErr)
				}
				if c.words != nil || c.offsets != nil {
					copied++
				}
			}
		}
	}
	if copied == 0 {
		t.Error("no value was copied")
	}
}
