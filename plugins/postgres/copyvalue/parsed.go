package copyvalue

import (
	"strings"

	"github.com/twg-io/twg/sdk"
)

// parsedFromJSON are the types of pgvector and PostGIS whose input is JSON, each with the
// contract's type for it. Others, such as tsvector, would take JSON and make nonsense of it.
var parsedFromJSON = map[string]string{"vector": "list(float32)", "halfvec": "list(float32)", "geometry": "json"}

// ParsedFrom is the contract's type, other than string, that can fill t. It is empty if there is none.
func (t Type) ParsedFrom() string {
	if t.Category != "U" {
		return ""
	}
	return parsedFromJSON[t.Name[strings.LastIndexByte(t.Name, '.')+1:]]
}

func toParsed(from sdk.Type, to Type) Encoder {
	if from.String() == to.ParsedFrom() {
		return toJSON(from, to)
	}
	return only(from, sdk.TypeString, appendString)
}
