// Package contract turns records into typed rows. It does no I/O and has no clock,
// so a table that is rebuilt equals one that was written live.
package contract

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// OtherColumn keeps the fields that have no column of their own.
const OtherColumn = "other"

// Contract is a compiled contract. It does not change.
type Contract struct {
	spec       spec.Contract
	newDecoder func(value.Header) value.Decoder
	table      sdk.Contract
	fields     []*field
	// nestings are ordered from the outside in.
	nestings []nesting
	// key and checked number the fields of the primary key and those with checks.
	key, checked []int
	// keyLeaves are the fields that the key consists or is computed of.
	keyLeaves                []int
	when, deleteWhen, filter *expr.Program
	rules                    []*expr.Program
}

// Options supply a format that has a schema. Without them such a contract is only checked.
type Options struct {
	NewDecoder func(value.Header) value.Decoder
	// Fingerprint stands for the schema in the contract's version.
	Fingerprint string
	// ExactFloats is for columns that have their types from a binary schema: nobody chose to round.
	ExactFloats bool
}

// Compile returns a contract, or all that is wrong with it.
func Compile(s spec.Contract, o Options) (*Contract, Problems) {
	s.Format = cmp.Or(s.Format, spec.JSON)
	c := compiler{Contract: &Contract{spec: s, newDecoder: o.NewDecoder}, exactFloats: o.ExactFloats}
	c.table = sdk.Contract{Name: s.Name, Doc: s.Doc, Version: version(s, o), PrimaryKey: s.PrimaryKey, EventTime: s.EventTime}
	if c.compile(); c.problems != nil {
		return nil, c.problems
	}
	return c.Contract, nil
}

// Table is what a sink must know of c.
func (c *Contract) Table() sdk.Contract { return c.table }

func (c *Contract) debezium() bool { return c.spec.Envelope == spec.Debezium }

// enveloped says that values follow the conventions of Kafka Connect and Debezium.
func (c *Contract) enveloped() bool { return c.spec.Envelope != "" }

func (c *Contract) plainJSON() bool { return c.spec.Format == spec.JSON && c.newDecoder == nil }

func (c *Contract) readsLike(other *Contract) bool {
	a, b := &c.spec, &other.spec
	return c.plainJSON() && other.plainJSON() && a.Envelope == b.Envelope && a.Placeholder == b.Placeholder && a.Keys == b.Keys && slices.Equal(a.NestedJSON, b.NestedJSON)
}

// version leaves out comments, credentials and where a schema is kept.
func version(s spec.Contract, o Options) string {
	s.Doc, s.Columns = "", slices.Clone(s.Columns)
	s.Schema.Registry, s.Schema.File, s.Schema.KeyFile = nil, "", ""
	for i := range s.Columns {
		s.Columns[i].Doc = ""
	}
	text, _ := json.Marshal(s) // plain values
	sum := sha256.Sum256(append(text, o.Fingerprint...))
	return hex.EncodeToString(sum[:6])
}

// Accepts reports whether a column's type, unit and zone take a value.
func Accepts(c spec.Column, v value.Value) bool {
	r, err := readingOf(c)
	return err == nil && validType(c.Type, 0) && column.New(c.Type, r).Append(v) == nil
}
