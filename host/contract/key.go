package contract

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var errKey = errors.New("the key cannot be read")

func keyError(err error) error {
	if err == nil || errors.Is(err, value.ErrPending) {
		return err
	}
	return fmt.Errorf("%w: %w", errKey, err)
}

func (r *reader) key() (value.Value, error) {
	k := &r.keyPart
	if k.of != r.serial {
		k.begin(r.serial)
		raw, _, err := r.cutKey()
		if k.err = err; raw != nil {
			k.end(r.decodeKey(&k.tree, raw), r.envelope)
			k.err = keyError(cmp.Or(k.err, r.expand(k, fromKey)))
		}
	}
	return k.root, k.err
}

func (r *reader) decodeKey(t *value.Tree, raw []byte) error {
	if r.keys.Format != "" {
		return serde.Decode(t, r.keys.Format, raw)
	}
	return r.decoder.Key(t, raw)
}

// cutKey returns the bytes of the key itself, and its window if the contract expects one.
func (r *reader) cutKey() ([]byte, serde.Window, error) {
	raw, w, err := serde.CutWindow(r.keys.Window, r.frame.Key(r.row))
	return raw, w, keyError(err)
}

// plainKey adds the key without decoding it, for a column of the given kind.
func (r *reader) plainKey(t *value.Tree, kind sdk.TypeKind) (value.Value, error) {
	raw, _, err := r.cutKey()
	addPlain(t, raw, kind)
	return t.Root(), err
}

// keyPart gives bytes the key as it is, and a string too unless it decodes to text.
func (b *builder) keyPart(c *cell, path []string) (value.Value, error) {
	if kind := c.Type.Kind; path != nil || kind != sdk.TypeBytes {
		key, err := b.reader.key()
		if path != nil || err != nil || !key.Untyped() && (key.Kind() < value.List || kind != sdk.TypeString || b.newDecoder != nil) {
			return key.At(path), err
		}
	}
	b.scratch.Reset()
	return b.reader.plainKey(&b.scratch, c.Type.Kind)
}

func (b *builder) windowPart(c *cell) (value.Value, error) {
	raw, w, err := b.reader.cutKey()
	switch b.scratch.Reset(); {
	case raw == nil:
		return nil, err
	case c.origin == fromWindowEnd:
		addMilliseconds(&b.scratch, w.End, c.Type.Kind)
	default:
		addMilliseconds(&b.scratch, w.Start, c.Type.Kind)
	}
	return b.scratch.Root(), nil
}

// withKeyAdvice is for a column that does not take the record's key.
func (b *builder) withKeyAdvice(err error) error {
	key, _ := b.reader.key()
	if key.Kind() == value.List && errors.Is(err, errMissing) {
		return fmt.Errorf(`%w; the parts of a key that is a list are from = "key:/0" and so on`, err)
	}
	if (key.Untyped() || key.Kind() == value.Bytes) && b.spec.Keys.Format == "" && serde.IsBinary([]byte(key.Text())) {
		return fmt.Errorf(`%w; a binary number needs key_format, and a windowed key the right key_window, "time" or "session"`, err)
	}
	return err
}
