package schemas

import (
	"fmt"

	"github.com/twg-io/twg/host/contract/protobuf"
	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// reading says how the records of a contract are decoded. It does not change.
type reading struct {
	format               spec.Format
	framed, readsHeaders bool
	// catalog is nil without a registry.
	catalog    *catalog
	value, key expected
}

// expected is what a contract says of its values or its keys. Both fields are optional.
type expected struct {
	schema  *schema
	message string
}

func (r *reading) newDecoder(header value.Header) value.Decoder {
	return &decoder{reading: r, header: header, primitive: r.format.Primitive(), writers: map[writerKey]resolved{}}
}

type decoder struct {
	*reading
	header value.Header
	// primitive says that only keys have a schema.
	primitive bool
	writers   map[writerKey]resolved
	protobuf  protobuf.Decoder
}

func (d *decoder) Value(t *value.Tree, b []byte) error {
	if d.format == spec.JSON {
		_, body, _ := unframe(b)
		return t.JSON(body)
	}
	if d.primitive {
		return serde.Decode(t, d.format, b)
	}
	w, found, err := d.byHeader(b, valueIDHeader, d.value.schema)
	if !found {
		w, err = d.valueByPrefix(b)
	}
	if err != nil {
		return err
	}
	if w.format != d.format {
		return fmt.Errorf("%w: its format is %s", value.ErrOtherKind, w.format)
	}
	return d.decode(t, w, d.value.message)
}

func (d *decoder) Key(t *value.Tree, b []byte) error {
	w, found, err := d.byHeader(b, keyIDHeader, d.key.schema)
	switch id, body, _ := unframe(b); {
	case found:
	case d.key.schema == nil && (!d.framed || id.Number == 0): // no schema has that id, but a small binary integer begins so
		t.PlainKey(b)
		return nil
	case d.framed && d.catalog == nil && d.format == spec.JSON:
		return t.JSON(body)
	default:
		w, err = d.byPrefix(b, d.key.schema)
	}
	if err != nil {
		return err
	}
	return d.decode(t, w, d.key.message)
}

func (d *decoder) decode(t *value.Tree, w written, message string) error {
	switch w.format {
	case spec.Avro:
		if err := identify(t, w.avro.Name(w.body), message); err != nil {
			return err
		}
		return w.avro.Decode(t, w.body)
	case spec.Protobuf:
		return d.decodeProtobuf(t, w, message)
	}
	return t.JSON(w.body)
}

func (d *decoder) decodeProtobuf(t *value.Tree, w written, message string) (err error) {
	var m *protobuf.Message
	switch {
	case w.indexes != nil:
		m, _, err = w.protobuf.Indexed(w.indexes)
	case d.framed:
		m, w.body, err = w.protobuf.Indexed(w.body)
	default:
		m, err = w.protobuf.Select(message)
	}
	if err == nil {
		err = identify(t, m.Name, message)
	}
	if err != nil {
		return err
	}
	return d.protobuf.Decode(t, m, w.body)
}

func identify(t *value.Tree, name, wanted string) error {
	if t.Schema = name; wanted != "" && name != wanted {
		return fmt.Errorf("%w: %q", value.ErrOtherKind, name)
	}
	return nil
}
