package column

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var examples = map[sdk.TypeKind]string{
	sdk.TypeFloat32: "1234.5", sdk.TypeFloat64: "1234.5", sdk.TypeDecimal: "1234.5", sdk.TypeBool: "true",
	sdk.TypeDate: "2024-12-31", sdk.TypeTime: "23:59:59", sdk.TypeTimestamp: "2024-12-31T23:59:59Z",
}

func (b *Buffer) misfit(v value.Value) error {
	if example := examples[b.typ.Kind]; example != "" {
		return fmt.Errorf("expected %s such as %s, got %s", b.typ.Kind, example, v.Brief())
	}
	return fmt.Errorf("expected %s, got %s", b.typ.Kind, v.Brief())
}

// word is the text of a string, without the spaces that people put around fields of
// CSV. It is empty for any other value.
func word(v value.Value) string {
	switch {
	case v.Kind() != value.String:
		return ""
	case v.Untyped():
		return strings.TrimSpace(v.Text())
	}
	return v.Text()
}

// Blank reports whether an untyped value stands for no value in this column.
func (b *Buffer) Blank(v value.Value) bool {
	return v.Kind() == value.Null || b.typ.Kind != sdk.TypeString && word(v) == ""
}

func (b *Buffer) addBool(v value.Value) error {
	switch {
	case v.Kind() == value.Bool && v.Bool(), v.Untyped() && spells(v, "true", "t", "1"):
		b.data = append(b.data, 1)
	case v.Kind() == value.Bool, v.Untyped() && spells(v, "false", "f", "0"):
		b.data = append(b.data, 0)
	default:
		return b.misfit(v)
	}
	return nil
}

func spells(v value.Value, words ...string) bool {
	for _, w := range words {
		if strings.EqualFold(word(v), w) {
			return true
		}
	}
	return false
}

func (b *Buffer) addString(v value.Value) error {
	switch k := v.Kind(); {
	case k == value.String, v.Retyped() && utf8.ValidString(v.Text()):
		b.data = append(b.data, v.Text()...)
	case k == value.UUID, k == value.Date, k == value.Time, k == value.Timestamp:
		b.data = append(b.data, v.Spelling()...)
	default:
		return b.misfit(v)
	}
	b.endValue()
	return nil
}

func (b *Buffer) addBytes(v value.Value) (err error) {
	switch k := v.Kind(); {
	case k == value.Bytes, k == value.UUID, v.Retyped():
		b.data = append(b.data, v.Text()...)
	case k == value.String:
		if b.data, err = appendBase64(b.data, word(v)); err != nil {
			return fmt.Errorf("expected bytes in base64, got %s", v.Brief())
		}
	default:
		return b.misfit(v)
	}
	b.endValue()
	return nil
}

func appendBase64(dst []byte, s string) ([]byte, error) {
	alphabet := base64.RawStdEncoding
	if strings.ContainsAny(s, "-_") {
		alphabet = base64.RawURLEncoding
	}
	return alphabet.Strict().AppendDecode(dst, []byte(strings.TrimRight(s, "=")))
}

func (b *Buffer) addUUID(v value.Value) (err error) {
	if k := v.Kind(); k == value.UUID || k == value.Bytes && len(v.Text()) == 16 {
		b.data = append(b.data, v.Text()...)
		return nil
	}
	s := word(v)
	if len(s) != 36 || s[8] != '-' || s[13] != '-' || s[18] != '-' || s[23] != '-' {
		return b.misfit(v)
	}
	digits := make([]byte, 0, 32)
	digits = append(append(append(digits, s[:8]...), s[9:13]...), s[14:18]...)
	digits = append(append(digits, s[19:23]...), s[24:]...)
	if b.data, err = hex.AppendDecode(b.data, digits); err != nil {
		return b.misfit(v)
	}
	return nil
}
