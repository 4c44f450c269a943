package schemas

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/contract/protobuf"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

const (
	// headerBytes are a zero and a schema id.
	headerBytes = 5
	// keptWriters bounds the schemas that one decoder keeps ready.
	keptWriters = 256
)

var errNoHeader = errors.New(`it does not begin with a zero byte and a schema id; if one version of the schema wrote all records without those, set framing = "none". Ids in headers are not supported`)

// reading says how the records of a contract are decoded. It does not change.
type reading struct {
	format spec.Format
	framed bool
	// catalog is nil without a registry.
	catalog    *catalog
	value, key expected
}

// expected is what a contract says of its values or its keys. Both fields are optional.
type expected struct {
	schema  *schema
	message string
}

func (r *reading) newDecoder() value.Decoder {
	return &decoder{reading: r, writers: map[writerKey]*schema{}}
}

type decoder struct {
	*reading
	writers  map[writerKey]*schema
	protobuf protobuf.Decoder
}

type writerKey struct {
	id     int
	reader *schema
}

// unframe returns all of b if it has no header.
func unframe(b []byte) (id int, body []byte, framed bool) {
	if len(b) < headerBytes || b[0] != 0 || b[1] >= 0x80 {
		return 0, b, false
	}
	return int(binary.BigEndian.Uint32(b[1:])), b[headerBytes:], true
}

func (d *decoder) Value(t *value.Tree, b []byte) error {
	if d.format == spec.JSON {
		_, body, _ := unframe(b)
		return t.JSON(body)
	}
	writer, body, err := d.writer(b, d.value.schema)
	if err != nil {
		return err
	}
	if writer.format != d.format {
		return fmt.Errorf("%w: its format is %s", value.ErrOtherKind, writer.format)
	}
	return d.decode(t, writer, d.value.message, body)
}

func (d *decoder) Key(t *value.Tree, b []byte) error {
	id, body, _ := unframe(b)
	switch {
	case d.key.schema != nil:
	case !d.framed || id == 0: // no schema has that id, but a small binary integer begins so
		t.PlainKey(b)
		return nil
	case d.catalog == nil && d.format == spec.JSON:
		return t.JSON(body)
	case d.catalog == nil:
		return errors.New("the key has a schema of its own; set key_schema_file")
	}
	writer, body, err := d.writer(b, d.key.schema)
	if err != nil {
		return err
	}
	return d.decode(t, writer, d.key.message, body)
}

// writer returns the schema that decodes b, and b without its header.
func (d *decoder) writer(b []byte, reader *schema) (*schema, []byte, error) {
	id, body, framed := unframe(b)
	switch {
	case !d.framed:
		return reader, b, nil
	case !framed:
		return nil, nil, errNoHeader
	case d.catalog == nil:
		return reader, body, nil
	}
	writer, err := d.registered(writerKey{id, reader})
	return writer, body, err
}

func (d *decoder) registered(k writerKey) (*schema, error) {
	if s := d.writers[k]; s != nil {
		return s, nil
	}
	s, err := d.catalog.lookup(k.id)
	if err != nil {
		return nil, err
	}
	if len(d.writers) == keptWriters {
		clear(d.writers)
	}
	d.writers[k] = s.as(k.reader)
	return d.writers[k], nil
}

func (d *decoder) decode(t *value.Tree, s *schema, message string, b []byte) error {
	switch s.format {
	case spec.Avro:
		if err := identify(t, s.avro.Name(b), message); err != nil {
			return err
		}
		return s.avro.Decode(t, b)
	case spec.Protobuf:
		return d.decodeProtobuf(t, s.protobuf, message, b)
	}
	return t.JSON(b)
}

func (d *decoder) decodeProtobuf(t *value.Tree, file *protobuf.File, message string, b []byte) (err error) {
	var m *protobuf.Message
	if d.framed {
		m, b, err = file.Indexed(b)
	} else {
		m, err = file.Select(message)
	}
	if err == nil {
		err = identify(t, m.Name, message)
	}
	if err != nil {
		return err
	}
	return d.protobuf.Decode(t, m, b)
}

func identify(t *value.Tree, name, wanted string) error {
	if t.Schema = name; wanted != "" && name != wanted {
		return fmt.Errorf("%w: %q", value.ErrOtherKind, name)
	}
	return nil
}
