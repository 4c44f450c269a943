package schemas

import (
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/contract/registry"
)

// keptWriters bounds the schemas that one decoder keeps ready.
const keptWriters = 256

// written is a value or a key with the schema that decodes it.
type written struct {
	*schema
	body []byte
	// indexes are Protobuf's, from a header. If nil, a framed body begins with them.
	indexes []byte
}

type writerKey struct {
	id     registry.ID
	reader *schema
}

// resolved is a writer's schema as a reader sees it.
type resolved struct {
	writer *issued
	schema *schema
}

func (d *decoder) byPrefix(b []byte, reader *schema) (written, error) {
	if !d.framed {
		return written{schema: reader, body: b}, nil
	}
	id, body, framed := unframe(b)
	if !framed {
		return written{}, errNoPrefix
	}
	s, err := d.writer(writerKey{id, reader})
	return written{schema: s, body: body}, err
}

// byHeader reports whether the record has that header, and the contract trusts it. That is no
// default, because stream processors copy headers to records that they encode anew.
func (d *decoder) byHeader(b []byte, name string, reader *schema) (w written, found bool, err error) {
	if !d.readsHeaders || d.header(name) == nil {
		return w, false, nil
	}
	id, indexes, ok := parseIDHeader(d.header(name))
	if !ok {
		return w, true, fmt.Errorf("its header %s holds no schema id", name)
	}
	s, err := d.writer(writerKey{id, reader})
	return written{s, b, indexes}, true, err
}

// valueByPrefix does not wait for the schema of an "id" that is only the start of a bare value.
func (d *decoder) valueByPrefix(b []byte) (written, error) {
	w, err := d.byPrefix(b, d.value.schema)
	switch {
	case err == nil || looksPrefixed(b):
	case d.header(valueIDHeader) != nil:
		err = errInHeader
	case d.header("apicurio.value.globalId") != nil || d.header("apicurio.value.contentId") != nil:
		err = errApicurio
	}
	return w, err
}

func (d *decoder) writer(k writerKey) (*schema, error) {
	switch {
	case d.catalog != nil:
		return d.registered(k)
	case k.reader == nil:
		return nil, errors.New("the key has a schema of its own; set key_schema_file")
	}
	return k.reader, nil
}

func (d *decoder) registered(k writerKey) (*schema, error) {
	if r, ok := d.writers[k]; ok && r.writer.objection() == nil {
		return r.schema, nil
	}
	s, err := d.catalog.lookup(k.id)
	if err != nil {
		return nil, err
	}
	if len(d.writers) == keptWriters {
		clear(d.writers)
	}
	d.writers[k] = resolved{s, s.as(k.reader)}
	return d.writers[k].schema, nil
}
