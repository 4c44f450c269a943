//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// BenchmarkTyped is BenchmarkWrite for rows of 12 columns and about 400 bytes. Keys
// repeat after 16 frames.
func BenchmarkTyped(b *testing.B) {
	for _, c := range []struct{ name, mode, set string }{{"append", "append", ""}, {"upsert", "upsert", ""}, {"remember_deletes", "upsert", remembering}} {
		b.Run(c.name, func(b *testing.B) {
			contract, values := benchContract()
			r := &typedRig{rig: newRig(b, shared), mode: c.mode, table: "orders", contracts: []sdk.Contract{contract}}
			r.set = c.set
			h := r.start(streamA)
			batches := make([]*sdk.Batch, min(b.N, 16))
			for i := range batches {
				events := make([]event, benchRows)
				for k := range events {
					events[k] = put(append([]any{i*benchRows + k}, values...)...)
				}
				batches[i] = h.batch(0, events...)
			}
			measured(b, func(i int) {
				x := rebased(b, *batches[i%len(batches)], streamA, int64(i)<<20)
				x.Spans = []sdk.Span{{Stream: streamA, From: int64(i) << 20, Next: int64(i+1) << 20, Run: 1, Epoch: h.epochs[streamA]}}
				h.send(&x)
			}, func() { h.answer(h.seq, 1) })
		})
	}
}

// benchContract also returns the values that follow a row's key.
func benchContract() (sdk.Contract, []any) {
	c := orders()
	for i, t := range []sdk.Type{decimal(18, 2), instant("us"), kind("uuid"), kind("bool"), kind("float64"), kind("int32"), kind("string"), kind("string"), listOf(kind("string"))} {
		c.Columns = append(c.Columns, sdk.Column{Name: fmt.Sprint("c", i), Type: t})
	}
	return c, []any{7, strings.Repeat("n", 250), "1234.56", "2020-01-01T00:00:00Z", someUUID, true, 0.5, 3, "Lisbon", "someone@example.com", []any{"a", "b"}}
}
