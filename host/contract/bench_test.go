package contract

import (
	"encoding/json"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
)

var orderColumns = columns("order_id int64", "customer_id int64", "ordered_at timestamp", "status string", "amount decimal(18,2)",
	"currency string", "quantity int32", "weight float64", "gift bool", "email string", "city string?", "note string")

// orders are 1,000 records of 512 bytes and 12 fields.
func orders() frame.View {
	records := make([]string, 1000)
	for i := range records {
		head := fmt.Sprintf(`{"order_id":%d,"customer_id":%d,"ordered_at":"2026-03-%02dT12:34:56.789Z","status":"shipped",`+
			`"amount":%d.%02d,"currency":"EUR","quantity":%d,"weight":%d.25,"gift":%t,"email":"user%d@example.com","city":"Lisbon","note":"`,
			1e9+i, i*7919, 1+i%28, i*13, i%100, i%20, i%50, i%3 == 0, i)
		records[i] = (head + strings.Repeat("leave it at the door ", 20))[:510] + `"}`
	}
	return frameOf(records...)
}

// measure also reports CPU time, which includes the collector and holds on a busy machine.
func measure(b *testing.B, f frame.View, step func()) {
	b.SetBytes(int64(512 * f.NumRecords()))
	b.ReportAllocs()
	start := cpuNanos()
	for b.Loop() {
		step()
	}
	b.ReportMetric(float64(cpuNanos()-start)/float64(b.N*f.NumRecords()), "cpu-ns/record")
}

func cpuNanos() int64 {
	var u syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return u.Utime.Nano() + u.Stime.Nano()
}

// toArrow goes all the way to the sink's view of the rows.
func toArrow(tb testing.TB, s spec.Contract, f frame.View) func() {
	set := setOf(s)
	cv, tables := set.NewConverter(Append), set.Tables()
	return func() {
		typed, _, err := cv.Convert(f, nil)
		if err != nil || must(table.Open(tables, &sdk.Batch{Frame: f, Typed: typed}))[0].Len() != f.NumRecords() {
			tb.Fatal("rows are missing", err)
		}
		set.Recycle(typed)
	}
}

func BenchmarkJSON(b *testing.B) {
	f := orders()
	b.Run("arrow", func(b *testing.B) { measure(b, f, toArrow(b, spec.Contract{Columns: orderColumns}, f)) })
	b.Run("other", func(b *testing.B) { measure(b, f, toArrow(b, spec.Contract{Columns: orderColumns[:6]}, f)) })
	b.Run("filter", func(b *testing.B) {
		measure(b, f, toArrow(b, spec.Contract{Columns: orderColumns, Filter: "quantity >= 0 && status != currency"}, f))
	})
	b.Run("zone", func(b *testing.B) {
		measure(b, f, toArrow(b, spec.Contract{Columns: orderColumns, Filter: "ordered_at.getHours('Europe/Lisbon') > 6"}, f))
	})
	b.Run("maps", func(b *testing.B) {
		measure(b, f, func() {
			for i := range f.NumRecords() {
				var m map[string]any
				must(0, json.Unmarshal(f.Value(i), &m))
			}
		})
	})
}

func TestRecordsCostNoAllocations(t *testing.T) {
	f := orders()
	if n := testing.AllocsPerRun(3, toArrow(t, spec.Contract{Columns: orderColumns}, f)); int(n) >= f.NumRecords() {
		t.Errorf("%v allocations for %d records", n, f.NumRecords())
	}
}
