package sink

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

// BenchmarkTyped writes the same events, of 12 fields and about 512 bytes, raw and typed.
//
//	go test ./plugins/parquet/sink -run - -bench Typed -benchtime 300x
func BenchmarkTyped(b *testing.B) {
	c := sdk.Contract{Name: "events"}
	for i := range 12 {
		c.Columns = append(c.Columns, column(fmt.Sprint("field_", i), []sdk.TypeKind{sdk.TypeInt64, sdk.TypeFloat64, sdk.TypeString}[i%3]))
	}
	rng := rand.New(rand.NewPCG(1, 2))
	var batches []*sdk.Batch
	for range 8 {
		batches = append(batches, benchEvents(b, c, rng))
	}
	for _, mode := range []string{"", "append"} {
		b.Run(cmp.Or(mode, "raw"), func(b *testing.B) {
			s := New()
			s.Configure(sdk.NewSettings(fmt.Appendf(nil, `{"dir":%q,"mode":%q}`, b.TempDir(), mode)).WithContracts([]sdk.Contract{c}))
			benchmarkWrite(b, s, batches)
		})
	}
}

func benchEvents(b *testing.B, c sdk.Contract, rng *rand.Rand) *sdk.Batch {
	records, rows := make([]frame.Record, benchRows), make([]tabletest.Row, benchRows)
	for i := range rows {
		event := map[string]any{}
		for k, field := range c.Columns {
			text := fmt.Sprintf("customer %x has looked at the page /products/%d for a while", rng.Uint32(), rng.IntN(1e6))
			event[field.Name] = []any{rng.IntN(1e9), float64(rng.IntN(1e6)) / 100, text}[k%3]
			rows[i].At, rows[i].Values = i, append(rows[i].Values, event[field.Name])
		}
		records[i] = frame.Record{Position: int64(i), Value: got(json.Marshal(event))}
	}
	out := batchOf(b, streamA, sdk.Epoch{}, 0, benchRows, records...)
	out.Typed = &sdk.Typed{Tables: []sdk.TableRows{tabletest.Rows(c, rows...)}}
	return out
}
