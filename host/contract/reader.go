package contract

import (
	"errors"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// reader decodes the current record in one format: its value once, its key on demand.
type reader struct {
	*record
	decoded
	keyPart     decoded
	tombstone   bool
	decoder     value.Decoder
	envelope    string
	keys        spec.Keys
	conditions  *expr.Evaluator
	placeholder *placeholder
	nestings    []nesting
	mongoDB     bool
	// unexpanded is kept apart from err, since when and an envelope's deletes can do without nested JSON.
	unexpanded error
}

// decoded is the value or the key of a record.
type decoded struct {
	of              uint64
	tree, unwrapped value.Tree
	// owner is the one of the two that has root.
	owner *value.Tree
	root  value.Value
	err   error
	// described says that Kafka Connect's schema came with it.
	described bool
}

func newReader(c *Contract, rec *record) *reader {
	r := &reader{record: rec, decoder: c.decoder(rec), envelope: c.spec.Envelope, keys: c.spec.Keys, nestings: c.nestings, mongoDB: c.spec.MongoDB()}
	if c.enveloped() {
		r.placeholder = newPlaceholder(c.spec.Placeholder)
	}
	r.conditions = expr.NewEvaluator(r.variable)
	return r
}

func (c *Contract) decoder(rec *record) value.Decoder {
	switch {
	case c.newDecoder != nil:
		return c.newDecoder(rec.header)
	case c.spec.Format == spec.CSV:
		return newCSVDecoder(c, rec)
	case c.spec.Format == spec.JSON:
		return value.JSONDecoder{}
	case c.spec.Format.Primitive():
		return serde.Decoder{Format: c.spec.Format}
	}
	return unloaded{}
}

func (r *reader) read() {
	if r.of == r.serial {
		return
	}
	if r.begin(r.serial); r.payload != nil {
		r.end(r.decoder.Value(&r.tree, r.payload), r.envelope)
	}
	r.tombstone = r.payload == nil || r.envelope != "" && r.root.Kind() == value.Null
	if r.nestings != nil {
		r.unexpanded = r.expand(&r.decoded, fromValue)
	}
}

// lacksSchema is not nil if what was asked of the record needs a schema, which may yet come.
func (r *reader) lacksSchema() *verdict {
	for _, d := range [...]*decoded{&r.decoded, &r.keyPart} {
		if d.of == r.serial && (errors.Is(d.err, value.ErrPending) || errors.Is(d.err, value.ErrNoSchema)) {
			return undecoded(d.err)
		}
	}
	return nil
}

func (d *decoded) begin(serial uint64) {
	d.of, d.owner, d.root, d.err, d.described = serial, &d.tree, nil, nil, false
	d.tree.Reset()
}

func (d *decoded) end(err error, envelope string) {
	if d.err = err; err == nil {
		d.err = d.tree.Err()
	}
	if d.err == nil {
		if d.root = d.tree.Root(); envelope == spec.Debezium || envelope == spec.Connect && d.root.Wrapped() {
			d.unwrap()
		}
	}
}

// unwrap takes the payload out of what Kafka Connect writes with schemas.enable.
func (d *decoded) unwrap() {
	schema, payload := d.root.Field("schema"), d.root.Field("payload")
	if payload != nil && (schema.Kind() == value.Object || schema.Kind() == value.Null) {
		d.unwrapped.Reset()
		d.unwrapped.Described(payload, schema)
		d.owner, d.root, d.err, d.described = &d.unwrapped, d.unwrapped.Root(), d.unwrapped.Err(), schema.Kind() == value.Object
	}
}

// forget drops what points into the frame.
func (r *reader) forget() { r.decoded, r.keyPart = decoded{}, decoded{} }

// unloaded stands in for the decoder of a contract that was only checked.
type unloaded struct{}

func (unloaded) Value(*value.Tree, []byte) error { return value.ErrPending }
func (unloaded) Key(*value.Tree, []byte) error   { return value.ErrPending }
