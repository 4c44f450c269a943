// Package spec is a contract as its author wrote it: plain values, which
// host/config fills in and host/contract compiles.
package spec

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

// The windows that Kafka Streams appends to a key.
const (
	TimeWindow    = "time"
	SessionWindow = "session"
)

// What a contract can make of tombstones instead of deletes.
const (
	FilterTombstones = "filter"
	RefuseTombstones = "refuse"
	RowTombstones    = "row"
)

// The envelopes: a change event with before and after, and a row as Kafka Connect writes it.
const (
	Debezium = "debezium"
	Connect  = "connect"
)

// The fields by which a flattened change event tells its operation.
const (
	DeletedField = "__deleted"
	OpField      = "__op"
)

// Contract says how records become rows.
type Contract struct {
	Name, Doc string
	Format    Format
	// Envelope is empty, Debezium or Connect.
	Envelope string
	Schema   Schema
	// When is the CEL condition under which a record is this contract's.
	When string
	// Filter is the CEL condition under which a row is kept.
	Filter string
	// Columns may be empty where the schema has them.
	Columns    []Column
	Rules      []Rule
	PrimaryKey []string
	EventTime  string
	// DropOther leaves out the column that keeps fields without a column.
	DropOther bool
	// Delimiter separates the fields of CSV. Empty: whichever the header uses.
	Delimiter string
	// Placeholder is Debezium's unavailable.value.placeholder, if that was changed.
	Placeholder string
	// Decimals is "base64" or "text": how Debezium's JSON without schemas has them.
	Decimals string
	// SkipTruncate filters Debezium's truncate events instead of refusing them.
	SkipTruncate bool
	// A contract's version is a hash of its JSON, so fields that came later are left out while unset.
	Keys       Keys   `json:",omitzero"`
	Tombstones string `json:",omitzero"`
	// NestedJSON are the places, spelled like a column's From, whose text is JSON.
	NestedJSON []string `json:",omitzero"`
	// DeleteWhen is the CEL condition under which an upsert deletes the record's row.
	DeleteWhen string `json:",omitzero"`
}

// MongoDB reports that c is for Debezium's MongoDB connector, the only one whose rows are text.
// Its keys have the document's _id as id, also as text.
func (c *Contract) MongoDB() bool {
	return c.Envelope == Debezium && slices.Contains(c.NestedJSON, "value")
}

// Keys says how records' keys are encoded, where they do not show it. Both fields are optional.
type Keys struct {
	Format Format
	Window string
}

// Schema says where the schema of Avro or Protobuf records is.
type Schema struct {
	Registry *Registry
	Subject  string
	// Version is that of the subject; zero means the latest at start.
	Version int
	File    string
	// Message is the full name of a Protobuf message or an Avro record.
	Message string
	// KeyFile and KeyMessage describe the keys where no registry does.
	KeyFile, KeyMessage string
	// Framing is "confluent" if a schema id precedes each value, "header" if it may be in a header instead, or "none".
	// FramingInEffect has the default.
	Framing string
}

// Column says where a value comes from and what it must be.
type Column struct {
	sdk.Column
	// From is a JSON pointer, value, key, key:/..., envelope:/..., header:name, topic,
	// partition, position, timestamp, window_start or window_end. Empty: the field of the column's name.
	From string
	// Expr computes the column from those before it, in CEL.
	Expr string
	// Unit is what a number counts where a time is wanted. Zone is the IANA zone of
	// a timestamp that is written without one.
	Unit sdk.TimeUnit
	Zone string
	// Truncate drops the digits of a second that the type has no room for.
	Truncate bool `json:",omitzero"`
	// Default, Min, Max and Accepted are JSON texts; empty means none.
	Default, Min, Max string
	Accepted          []string
	Pattern           string
}

// Rule is a CEL condition that every row must meet.
type Rule struct{ Name, Expr string }

// Registry is a schema registry with Confluent's API.
type Registry struct {
	Name, URL                 string
	Username, Password, Token string
	CAFile, CertFile, KeyFile string
	// AvroReferences is "first", "last" or empty: which of two versions of a reference producers use.
	AvroReferences string
}

// Routes name the contracts of each topic, in the order in which they are tried.
type Routes struct {
	Topics  map[string][]string
	Default []string
}

// FramingInEffect is Framing, or its default.
func (s Schema) FramingInEffect() string {
	switch {
	case s.Framing != "":
		return s.Framing
	case s.Registry != nil:
		return "confluent"
	}
	return "none"
}
