package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

// ordersTopic has the records of the typed rows: JSON of 512 bytes with 12 fields.
const (
	ordersTopic = "orders"
	orderBytes  = 512
)

var orderColumns = []struct {
	name string
	kind sdk.TypeKind
}{
	{"id", sdk.TypeInt64}, {"customer", sdk.TypeInt64}, {"quantity", sdk.TypeInt64}, {"price", sdk.TypeFloat64},
	{"paid", sdk.TypeBool}, {"ordered_at", sdk.TypeTimestamp}, {"channel", sdk.TypeString}, {"city", sdk.TypeString},
	{"email", sdk.TypeString}, {"session", sdk.TypeString}, {"item", sdk.TypeString}, {"note", sdk.TypeString},
}

// orderKeys is how many ids n records have: each comes twice, in the same partition.
func orderKeys(n int64) int64 { return max(n/2/partitions, 1) * partitions }

// makeOrder is record i of n.
func makeOrder(i, n int64) (key, value []byte) {
	r := rand.New(rand.NewPCG(1, uint64(i)))
	word := func() string { return fieldNames[r.IntN(len(fieldNames))] }
	id, at := i%orderKeys(n), time.UnixMilli(1767225600000+i).UTC().Format(time.RFC3339Nano)
	value = fmt.Appendf(make([]byte, 0, orderBytes+16),
		`{"id":%d,"customer":%d,"quantity":%d,"price":%.2f,"paid":%t,"ordered_at":%q,"channel":%q,"city":%q,"email":"%s%d@example.com","session":"%016x%016x","item":"%s %s","note":"`,
		id, r.IntN(1e9), r.IntN(100), r.Float64()*1000, r.IntN(2) == 0, at, word(), word(), word(), r.IntN(1e6), r.Uint64(), r.Uint64(), word(), word())
	for len(value) < orderBytes {
		value = fmt.Appendf(value, "%s%d ", word(), r.IntN(100))
	}
	return fmt.Append(nil, id), append(value[:orderBytes-2], `"}`...)
}

// orderContract is the contract as a block of a pipeline file.
func orderContract() string {
	var b strings.Builder
	for _, c := range orderColumns {
		fmt.Fprintf(&b, "  column %q { type = %q }\n", c.name, c.kind)
	}
	return "contract \"orders\" {\n  primary_key = [\"id\"]\n" + b.String() + "}\n\n"
}

func orderSpec() (spec.Contract, error) {
	s := spec.Contract{Name: "orders", Format: spec.JSON}
	for _, c := range orderColumns {
		t, err := spec.ParseType(string(c.kind))
		if err != nil {
			return s, err
		}
		s.Columns = append(s.Columns, spec.Column{Column: sdk.Column{Name: c.name, Type: t}})
	}
	return s, nil
}
