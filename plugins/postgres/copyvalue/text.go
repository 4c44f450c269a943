package copyvalue

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

func appendString(dst []byte, a arrow.Array, i int) ([]byte, error) {
	s := a.(*array.String).Value(i)
	if strings.IndexByte(s, 0) >= 0 {
		return nil, misfit("PostgreSQL's text cannot hold U+0000")
	}
	return append(dst, s...), nil
}

// Key spells a value in a way that stays the same when its type is widened.
func Key(t sdk.Type, a arrow.Array, i int) []byte {
	if slices.Contains(numbers, t.Kind) {
		return shortest(appendDigits(nil, a, i))
	}
	return spell(t, a, i)
}

// spell writes a value of any type, without quotes around it.
func spell(t sdk.Type, a arrow.Array, i int) []byte {
	if s, ok := a.(*array.String); ok {
		return []byte(s.Value(i))
	}
	return bytes.Trim(table.AppendJSON(nil, t, a, i), `"`)
}

func toText(from sdk.Type, to Type) Encoder {
	switch from.Kind {
	case sdk.TypeBytes:
		return nil
	case sdk.TypeString, sdk.TypeJSON:
		return limited(to, appendString)
	}
	return limited(to, func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		return append(dst, spell(from, a, i)...), nil
	})
}

// limited checks the length, because the server would cut off trailing spaces.
func limited(to Type, e Encoder) Encoder {
	if to.Modifier < modifierBase {
		return e
	}
	limit := int(to.Modifier - modifierBase)
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		out, err := e(dst, a, i)
		if err == nil && len(out)-len(dst) > limit && utf8.RuneCount(out[len(dst):]) > limit {
			return nil, misfit("it is longer than %d characters", limit)
		}
		return out, err
	}
}

func toBytes(from sdk.Type) Encoder {
	if from.Kind == sdk.TypeString {
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			return append(dst, a.(*array.String).Value(i)...), nil
		}
	}
	return only(from, sdk.TypeBytes, func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		return append(dst, a.(*array.Binary).Value(i)...), nil
	})
}

func toUUID(from sdk.Type) Encoder {
	if from.Kind == sdk.TypeString {
		return parseUUID
	}
	return only(from, sdk.TypeUUID, func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		return append(dst, a.(*array.FixedSizeBinary).Value(i)...), nil
	})
}

func parseUUID(dst []byte, a arrow.Array, i int) ([]byte, error) {
	out, err := hex.AppendDecode(dst, []byte(strings.Replace(a.(*array.String).Value(i), "-", "", 4)))
	if err != nil || len(out)-len(dst) != 16 {
		return nil, misfit("it is not a UUID")
	}
	return out, nil
}

const jsonbVersion = 1

func toJSON(from sdk.Type, to Type) Encoder {
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		if to.OID != pgtype.JSONBOID {
			return table.AppendJSON(dst, from, a, i), nil
		}
		out := table.AppendJSON(append(dst, jsonbVersion), from, a, i)
		if escapesZero(out[len(dst):]) {
			return nil, misfit("jsonb cannot hold U+0000; a column of type json can")
		}
		return out, nil
	}
}

// escapesZero finds what the server would refuse without naming column or character.
func escapesZero(json []byte) bool {
	zero := []byte(`\u0000`)
	return bytes.Contains(json, zero) && bytes.Contains(bytes.ReplaceAll(json, []byte(`\\`), nil), zero)
}
