// Package orders is the content of a typed run: records, their contract, and a
// dumb replay that says what a table must hold. It shares no code with the product.
package orders

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// WitnessPrefix begins the keys of clean records whose rows nothing replaces or
// deletes. They show what a table held at a moment, also one that upserts.
const WitnessPrefix = "once-"

// IsWitness reports whether key is that of such a record.
func IsWitness(key []byte) bool { return bytes.HasPrefix(key, []byte(WitnessPrefix)) }

// Contract is the block of the pipeline file. The wider one has a column for the
// field that the other keeps in "other".
func Contract(wider bool) string {
	note := ""
	if wider {
		note = "  column \"note\" {\n    type     = \"string\"\n    nullable = true\n  }\n"
	}
	return `contract "orders" {
  primary_key = ["id"]
  filter      = "state != 'void'"
  column "id" {
    type = "string"
    from = "key"
  }
  column "state" { type = "string" }
  column "amount" {
    type = "int64"
    min  = 0
  }
` + note + "}\n\n"
}

// Rewrite makes an order of record n, of about the same size. A key stays in its
// partition and is in use for a short while only, so that a write out of order at
// any moment of a run still shows at its end.
func Rewrite(seed uint64, n int64, r *kgo.Record) {
	rng := rand.New(rand.NewPCG(^seed, uint64(n)))
	note := fmt.Sprint(n) + strings.Repeat("é", len(r.Value)/2)
	if rng.IntN(5) < 2 {
		r.Key, r.Value = fmt.Appendf(nil, "%s%d", WitnessPrefix, n), order("new", rng.Int64(), note)
		return
	}
	r.Key = fmt.Appendf(nil, "%d-%d", r.Partition, n/40+rng.Int64N(50))
	r.Value = change(rng, note)
}

func change(rng *rand.Rand, note string) []byte {
	switch n := rng.IntN(2000); {
	case n == 0:
		return order(`\u0000`, 1, note) // PostgreSQL cannot store it
	case n < 30:
		return []byte("{\"state\":\xff\x00")
	case n < 60:
		return order("paid", `"much"`, note)
	case n < 90:
		return order("paid", -1, note)
	case n < 250:
		return order("void", 0, note)
	case n < 450:
		return nil
	}
	return order("paid", rng.Int64(), note)
}

func order(state string, amount any, note string) []byte {
	return fmt.Appendf(nil, `{"state":"%s","amount":%v,"note":"%s"}`, state, amount, note)
}
