package copyvalue

import (
	"strings"

	"github.com/twg-io/twg/sdk"
)

// VectorValues is the contract's type, beside string, that fills a vector.
const VectorValues = "list(float32)"

// Vector reports that t is one of pgvector's types, whose input is a JSON list. PostGIS would take
// JSON too, but reads a null coordinate as 0, and some documents crash the server.
func (t Type) Vector() bool {
	name := t.Name[strings.LastIndexByte(t.Name, '.')+1:]
	return t.Category == "U" && (name == "vector" || name == "halfvec")
}

func toParsed(from sdk.Type, to Type) Encoder {
	if to.Vector() && from.String() == VectorValues {
		return toJSON(from, to)
	}
	return only(from, sdk.TypeString, appendString)
}
