package sink

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

// BenchmarkCompression writes the same events, of 12 fields and about 512 bytes, raw and
// typed to a real directory. It makes the table in docs/plugins/parquet.md.
func BenchmarkCompression(b *testing.B) {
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
		for _, name := range []string{"none", "snappy", "zstd=1", "zstd=2", "zstd=3", "zstd=4"} {
			b.Run(cmp.Or(mode, "raw")+"/"+name, func(b *testing.B) {
				s, dir := New(), b.TempDir()
				codec, level, _ := strings.Cut(name, "=")
				set := fmt.Appendf(nil, `{"dir":%q,"mode":%q,"compression":%q,"compression_level":%s}`, dir, mode, codec, cmp.Or(level, "1"))
				s.Configure(sdk.NewSettings(set).WithContracts([]sdk.Contract{c}))
				benchmarkWrite(b, s, batches)
				b.ReportMetric(float64(storedBytes(dir))/float64(b.N*benchRows), "stored-B/row")
			})
		}
	}
}

func storedBytes(dir string) (sum int64) {
	for _, name := range got(filepath.Glob(filepath.Join(dir, "*.parquet"))) {
		sum += got(os.Stat(name)).Size()
	}
	return sum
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
