package schemas

import (
	"errors"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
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

// byHeader reports whether a header speaks for b. Stream processors copy headers to records
// that they encode anew, so one is passed over if it does not fit and b can do without.
func (d *decoder) byHeader(t *value.Tree, b []byte, names *idHeaders, reader *schema) (w written, found bool, err error) {
	if !d.readsHeaders {
		return w, false, nil
	}
	id, indexes, ok := parseIDHeader(d.header(names.confluent))
	if !ok {
		return w, !looksPrefixed(b) && d.fromApicurio(names), errApicurio
	}
	w = written{body: b, indexes: indexes}
	if w.schema, err = d.writer(writerKey{id, reader}); err != nil {
		return w, errors.Is(err, value.ErrPending) || !looksPrefixed(b), err
	}
	doubtful := looksPrefixed(b) || names == &keyHeaders && reader == nil // a key may be plain text
	return w, !doubtful || d.fits(t, w), nil
}

func (d *decoder) fromApicurio(names *idHeaders) bool {
	return d.format != spec.JSON && (d.header(names.apicurioGlobal) != nil || d.header(names.apicurioContent) != nil)
}

func (d *decoder) fits(t *value.Tree, w written) bool {
	defer t.Reset()
	return d.decode(t, w, "") == nil && t.Err() == nil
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
