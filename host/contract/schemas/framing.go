package schemas

import (
	"encoding/binary"
	"errors"

	"github.com/twg-io/twg/host/contract/registry"
)

// Confluent's serializers write a zero and a number before the payload, or a one and a GUID
// into a header. Protobuf's message indexes follow either.
const numberBytes, guidBytes = 1 + 4, 1 + 16

const valueIDHeader, keyIDHeader = "__value_schema_id", "__key_schema_id"

var (
	errInHeader = errors.New(`its schema id is in a header; set framing = "header" on all of the topic's contracts`)
	errNoPrefix = errors.New(`it does not begin with a zero byte and a schema id; if one version of the schema wrote all records without those, set framing = "none"`)
	errApicurio = errors.New(`its schema id is in one of Apicurio's headers; have the producer use Confluent's framing, or set framing = "none" if one version of the schema wrote all records`)
)

// unframe returns all of b if it has no prefix.
func unframe(b []byte) (id registry.ID, body []byte, framed bool) {
	if len(b) < numberBytes || b[0] != 0 || b[1] >= 0x80 {
		return id, b, false
	}
	return registry.ID{Number: int(binary.BigEndian.Uint32(b[1:]))}, b[numberBytes:], true
}

// looksPrefixed is stricter, since bare Avro often begins with a zero: all of Debezium's inserts do.
func looksPrefixed(b []byte) bool {
	id, _, _ := unframe(b)
	return isPlausible(id)
}

func isPlausible(id registry.ID) bool { return !id.IsNumber() || id.Number > 0 && id.Number < 1<<24 }

func parseIDHeader(h []byte) (id registry.ID, indexes []byte, ok bool) {
	if len(h) >= guidBytes && h[0] == 1 {
		return registry.ID{GUID: [16]byte(h[1:])}, h[guidBytes:], true
	}
	return unframe(h)
}
