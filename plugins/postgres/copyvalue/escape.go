package copyvalue

import (
	"fmt"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

// InASCII makes e spell other characters as \u20ac, for a database that may lack them.
func InASCII(e Encoder, from sdk.Type, to Type) Encoder {
	backslash := `\`
	if from.Kind == sdk.TypeJSON || to.OID == pgtype.JSONBOID || to.OID == pgtype.JSONOID {
		backslash = `\\` // or else the server would resolve the escape
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		text, err := e(nil, a, i)
		return appendASCII(dst, string(text), backslash), err
	}
}

func appendASCII(dst []byte, text, backslash string) []byte {
	for _, r := range text {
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
