package copyvalue

import (
	"encoding/json"
	"fmt"
	"regexp"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

// ForEncoding adapts e to a database that is not in UTF8.
func ForEncoding(e Encoder, encoding string, from sdk.Column, to Type) Encoder {
	switch {
	case encoding == "SQL_ASCII" && to.OID == pgtype.JSONBOID: // it stores any bytes, but cannot resolve an escape
		return rewriting(e, func(dst, text []byte) []byte { return append(dst, resolveEscapes(text)...) })
	case encoding == "SQL_ASCII", encoding == "UTF8", !from.Escapable:
		return e
	case from.Type.Kind == sdk.TypeJSON, to.OID == pgtype.JSONBOID, to.OID == pgtype.JSONOID:
		return rewriting(e, func(dst, text []byte) []byte { return appendASCII(dst, resolveEscapes(text), `\\`) })
	}
	return rewriting(e, func(dst, text []byte) []byte { return appendASCII(dst, text, `\`) })
}

func rewriting(e Encoder, rewrite func(dst, text []byte) []byte) Encoder {
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		text, err := e(nil, a, i)
		return rewrite(dst, text), err
	}
}

// wideEscapes matches a run of JSON's escapes beyond ASCII, or an escaped backslash so as to pass over it.
var wideEscapes = regexp.MustCompile(`(\\u([^0]...|0[^0]..|00[^0-7].))+|\\\\`)

func resolveEscapes(text []byte) []byte {
	return wideEscapes.ReplaceAllFunc(text, func(run []byte) []byte {
		var s string
		if run[1] != 'u' || json.Unmarshal([]byte(`"`+string(run)+`"`), &s) != nil {
			return run
		}
		return []byte(s)
	})
}

// appendASCII spells other characters as \u20ac. In JSON that takes two backslashes, or the server would resolve it.
func appendASCII(dst, text []byte, backslash string) []byte {
	for _, r := range string(text) {
		switch {
		case r < utf8.RuneSelf:
			dst = append(dst, byte(r))
		case r <= 0xffff:
			dst = fmt.Appendf(dst, "%su%04x", backslash, r)
		default:
			dst = fmt.Appendf(dst, "%sU%08x", backslash, r)
		}
	}
	return dst
}
